package io.raftkv.client.ctl.cluster;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.ctl.command.Subcommand;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kvctl move-leader}. */
@Command(name = "move-leader", description = "Transfers the leadership to another member.")
public final class MoveLeaderCommand extends Subcommand implements Callable<Integer> {

    @Parameters(paramLabel = "ID", description = "The id of the new leader, as listed.")
    private String target = "";

    /** Only the leader accepts this request, so it must be one of the endpoints. */
    @Override
    public Integer call() {
        long id = MemberCommand.id(target, spec);
        try (var client = kvctl().connect()) {
            for (Endpoint endpoint : client.endpoints()) {
                MemberStatus status = statusOrNull(client, endpoint);
                if (status != null && status.isLeader()) {
                    client.moveLeader(endpoint, id);
                    kvctl().out()
                            .println("Leadership transferred from "
                                    + Long.toHexString(status.header().memberId()) + " to " + Long.toHexString(id));
                    return 0;
                }
            }
        }
        err().println("kvctl move-leader: none of the endpoints is the leader; add the leader to --endpoints");
        return 1;
    }

    private static @Nullable MemberStatus statusOrNull(KvClient client, Endpoint endpoint) {
        try {
            return client.status(endpoint);
        } catch (KvException down) {
            return null;
        }
    }
}
