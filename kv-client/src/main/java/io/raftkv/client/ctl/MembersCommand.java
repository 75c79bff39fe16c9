package io.raftkv.client.ctl;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code kvctl members}. */
@Command(name = "members", description = "Lists the members of the cluster.")
final class MembersCommand extends Subcommand implements Callable<Integer> {

    @Override
    public Integer call() {
        try (var client = kvctl().connect()) {
            kvctl().format(Style.TABLE).members(client.memberList());
        }
        return 0;
    }
}
