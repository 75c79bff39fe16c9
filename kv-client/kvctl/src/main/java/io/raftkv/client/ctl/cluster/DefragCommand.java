package io.raftkv.client.ctl.cluster;

import io.raftkv.client.KvException;
import io.raftkv.client.ctl.command.Subcommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kvctl defrag}. */
@Command(
        name = "defrag",
        description = "Returns the space of deleted data to the disk of each server, one after another.")
public final class DefragCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private ClusterEndpoints endpoints = new ClusterEndpoints();

    @Override
    public Integer call() {
        int failures = 0;
        var all = endpoints.of(kvctl());
        for (var endpoint : all) {
            long start = System.nanoTime();
            try {
                kvctl().onWholeStore(
                                List.of(endpoint),
                                null,
                                "defragmenting " + endpoint,
                                client -> client.defragment(endpoint));
                kvctl().out()
                        .println("Finished defragmenting etcd member[" + endpoint + "]. took " + millisSince(start));
            } catch (KvException e) {
                failures++;
                err().println("Failed to defragment etcd member[" + endpoint + "]. took " + millisSince(start) + ". ("
                        + e.getMessage() + ")");
            }
        }
        return failures == 0 ? 0 : 1;
    }

    private static String millisSince(long start) {
        return Duration.ofNanos(System.nanoTime() - start).toMillis() + "ms";
    }
}
