package io.raftkv.server.localcluster;

import io.raftkv.server.faults.ClockPage;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Slows a running cluster down, so that a person can follow it: the servers' clocks run slower, and all messages are
 * delayed. Any thread may call any method.
 */
final class SlowMotion implements AutoCloseable {

    private static final int FACTOR = 10;
    private static final Duration MESSAGE_DELAY = Duration.ofMillis(400);
    private static final long DRIFT_PARTS_PER_MILLION = 1_000_000 / FACTOR - 1_000_000;

    /** A paused server answers only when it is resumed. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

    private final Supplier<List<LocalMember>> members;
    private final LocalNetwork network;
    private final HttpClient client = ClusterView.newClient();

    /** By server, the latest request. Its result says whether that server's clock is slow. */
    private final Map<LocalMember, CompletableFuture<Boolean>> requests = new HashMap<>();

    private volatile boolean isOn;

    SlowMotion(Supplier<List<LocalMember>> members, LocalNetwork network) {
        this.members = members;
        this.network = network;
    }

    boolean isOn() {
        return isOn;
    }

    /** How long a time on the servers' clocks really takes. */
    Duration stretch(Duration time) {
        return isOn ? time.multipliedBy(FACTOR) : time;
    }

    /** Switches it on or off, and waits briefly for the servers. */
    void set(boolean on) {
        isOn = on;
        network.setUsualDelay(Duration.ZERO); // at their normal rate, the clocks leave no time for the delay
        updateClocks();
        answers()
                .completeOnTimeout(null, LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        network.setUsualDelay(on ? MESSAGE_DELAY : Duration.ZERO);
    }

    /** Must be called when a server's clock has its normal rate again, such as after a restart. */
    synchronized void clockWasReset(LocalMember server) {
        requests.remove(server);
    }

    /** Sets the clocks that have the wrong rate. Must be called periodically, because a server may be down or starting. */
    synchronized void updateClocks() {
        var servers = members.get();
        requests.keySet().retainAll(servers);
        for (LocalMember server : servers) {
            var latest = requests.getOrDefault(server, CompletableFuture.completedFuture(false));
            if (latest.isDone() && latest.join() != isOn) {
                requests.put(server, setClock(server, isOn));
            }
        }
    }

    private synchronized CompletableFuture<?> answers() {
        return CompletableFuture.allOf(requests.values().toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Boolean> setClock(LocalMember server, boolean isSlow) {
        var page = URI.create(server.clientUrl() + ClockPage.PATH + "?drift=" + (isSlow ? DRIFT_PARTS_PER_MILLION : 0));
        var request = HttpRequest.newBuilder(page).POST(HttpRequest.BodyPublishers.noBody());
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                .handle((answer, failure) -> (failure == null && answer.statusCode() == 200) ? isSlow : !isSlow);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
