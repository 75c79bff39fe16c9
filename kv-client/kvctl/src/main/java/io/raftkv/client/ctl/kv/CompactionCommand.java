package io.raftkv.client.ctl.kv;

import io.raftkv.client.ctl.command.Subcommand;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl compaction}. */
@Command(name = "compaction", description = "Discards the history before a revision.")
public final class CompactionCommand extends Subcommand implements Callable<Integer> {

    @Parameters(paramLabel = "REVISION", description = "The oldest revision that can still be read afterwards.")
    private long revision;

    @Option(names = "--physical", description = "Wait until the space is free.")
    private boolean physical;

    @Override
    public Integer call() {
        if (physical) {
            try (var client = kvctl().connect()) {
                client.memberList(); // needs a leader, for which the compaction would otherwise wait an hour
            }
            kvctl().onWholeStore(kvctl().endpoints(), null, "compacting", client -> client.compactPhysically(revision));
        } else {
            try (var client = kvctl().connect()) {
                client.compact(revision);
            }
        }
        kvctl().out().println("compacted revision " + revision);
        return 0;
    }
}
