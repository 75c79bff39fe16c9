package io.raftkv.client.ctl.cluster;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.format.EndpointHash;
import io.raftkv.client.ctl.format.EndpointHealth;
import io.raftkv.client.ctl.format.EndpointStatus;
import io.raftkv.client.ctl.format.OutputFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kvctl endpoint ...}. */
@Command(name = "endpoint", description = "Shows the state of the server at each endpoint.")
public final class EndpointCommand extends Subcommand {

    @Command(
            description =
                    "Checks whether each server is healthy: whether it answers a linearizable read, for which it needs"
                            + " a leader and a majority, and whether the cluster has no alarm.")
    int health(@Mixin ClusterEndpoints endpoints) {
        var checked = new EndpointHealthCheck(kvctl()).of(endpoints.of(kvctl()));
        kvctl().format(WriteOut.SIMPLE).health(checked);
        return checked.stream().allMatch(EndpointHealth::isHealthy) ? 0 : 1;
    }

    @Command(description = "Prints the status of each server. 'kvctl status' shows the main columns as a table.")
    int status(@Mixin ClusterEndpoints endpoints) {
        var answered = new ArrayList<EndpointStatus>();
        var all = endpoints.of(kvctl());
        try (var client = kvctl().connect(all)) {
            for (var status : StatusCommand.statuses(client)) {
                switch (status) {
                    case EndpointStatus.Answered answer -> answered.add(answer);
                    case EndpointStatus.Failed failed -> failed("status", failed.endpoint(), failed.reason());
                }
            }
        }
        kvctl().format(WriteOut.SIMPLE).status(answered, OutputFormat.Columns.ALL);
        return answered.size() == all.size() ? 0 : 1;
    }

    @Command(
            description =
                    "Prints a hash of each server's keys and its revision. Servers with the same keys have the same"
                            + " hash, if they have applied the same compaction.")
    int hashkv(
            @Mixin ClusterEndpoints endpoints,
            @Option(
                            names = "--rev",
                            paramLabel = "REVISION",
                            defaultValue = "0",
                            description = "The revision to hash. Default: the current one of each server")
                    long revision) {
        var hashes = new ArrayList<EndpointHash>();
        var all = endpoints.of(kvctl());
        kvctl().connect(all).close(); // reports invalid options, and asks for the password, only once
        // All at once, or a large store would be compacted before the last server begins.
        var answers = all.stream().map(endpoint -> hashOf(endpoint, revision)).toList();
        for (int i = 0; i < all.size(); i++) {
            try {
                hashes.add(answers.get(i).join());
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof KvException failure)) {
                    throw e;
                }
                failed("hash", all.get(i), failure.getMessage());
            }
        }
        kvctl().format(WriteOut.SIMPLE).hashes(hashes);
        return hashes.size() == all.size() ? 0 : 1;
    }

    private CompletableFuture<EndpointHash> hashOf(Endpoint endpoint, long revision) {
        var hash = new CompletableFuture<EndpointHash>();
        Runnable ask = () -> kvctl().onWholeStore(
                        List.of(endpoint),
                        null,
                        "hashing " + endpoint,
                        client -> hash.complete(new EndpointHash(endpoint, client.hashKv(endpoint, revision))));
        return CompletableFuture.runAsync(
                        ask, task -> Thread.ofPlatform().daemon().start(task))
                .thenCompose(done -> hash);
    }

    private void failed(String what, Endpoint endpoint, String reason) {
        err().println("Failed to get the " + what + " of endpoint " + endpoint + " (" + reason + ")");
    }
}
