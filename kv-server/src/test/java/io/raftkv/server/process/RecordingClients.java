package io.raftkv.server.process;

import io.raftkv.client.Endpoint;
import io.raftkv.server.process.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Several clients, each on its own thread. */
final class RecordingClients implements AutoCloseable {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<RecordingClient> clients = new ArrayList<>();
    private final List<CompletableFuture<Void>> runs = new ArrayList<>();

    private RecordingClients() {}

    /** Starts this many clients, which use these keys. */
    static RecordingClients start(int howMany, List<Endpoint> endpoints, List<String> keys, History history) {
        var all = new RecordingClients();
        for (int number = 1; number <= howMany; number++) {
            var client = new RecordingClient(number, endpoints, keys, history);
            all.clients.add(client);
            all.runs.add(CompletableFuture.runAsync(client, all.threads));
        }
        return all;
    }

    /** Fails if a client has stopped unexpectedly. */
    void requireRunning() {
        runs.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    }

    /** Waits for each client to finish its operation. Fails if a client ended with an exception. */
    void stop() {
        clients.forEach(RecordingClient::stop);
        CompletableFuture.allOf(runs.toArray(CompletableFuture[]::new))
                .orTimeout(ServerProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Stops the clients without waiting. */
    @Override
    public void close() {
        clients.forEach(RecordingClient::stop);
        threads.shutdown();
    }
}
