package io.raftkv.client.ctl.cluster;

import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code kvctl members}. */
@Command(name = "members", description = "Lists the members of the cluster.")
public final class MembersCommand extends Subcommand implements Callable<Integer> {

    @Override
    public Integer call() {
        try (var client = kvctl().connect()) {
            kvctl().format(WriteOut.TABLE).members(client.memberList());
        }
        return 0;
    }
}
