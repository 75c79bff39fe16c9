package io.raftkv.client.ctl.cluster;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.format.EndpointStatus;
import io.raftkv.client.ctl.format.OutputFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;

/** {@code kvctl status}. */
@Command(name = "status", description = "Shows the status of the server at each endpoint.")
public final class StatusCommand extends Subcommand implements Callable<Integer> {

    @Override
    public Integer call() {
        try (var client = kvctl().connect()) {
            var statuses = statuses(client);
            kvctl().format(WriteOut.TABLE).status(statuses, OutputFormat.Columns.MAIN);
            return statuses.stream().allMatch(EndpointStatus.Answered.class::isInstance) ? 0 : 1;
        }
    }

    /** Asks all endpoints at the same time, so an unreachable one delays the result by one timeout only. */
    static List<EndpointStatus> statuses(KvClient client) {
        List<CompletableFuture<EndpointStatus>> asked = client.endpoints().stream()
                .map(endpoint -> ask(client, endpoint))
                .toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<EndpointStatus> ask(KvClient client, Endpoint endpoint) {
        return client.statusAsync(endpoint)
                .<EndpointStatus>thenApply(status -> new EndpointStatus.Answered(endpoint, status))
                .exceptionally(failure -> new EndpointStatus.Failed(endpoint, reason(failure)));
    }

    private static String reason(Throwable failure) {
        Throwable known =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (known instanceof KvException exception) {
            return exception.getMessage();
        }
        throw new CompletionException(known);
    }
}
