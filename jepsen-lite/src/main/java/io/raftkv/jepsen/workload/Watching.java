package io.raftkv.jepsen.workload;

import io.raftkv.client.proto.etcdserverpb.WatchCancelRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchProgressRequest;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A stream of watches of limited duration. The client requests progress at the start and after half of the time.
 *
 * @param request the watched keys and the options
 * @param time the duration of the watch, which must be shorter than the client's timeout for other operations
 * @param pause how long the client waits after each response with events before it reads on; zero for a fast client
 * @param others further watches on the same stream
 * @param cancelled the ids of the watches that the client cancels after half of the time
 */
public record Watching(
        WatchCreateRequest request,
        Duration time,
        Duration pause,
        List<WatchCreateRequest> others,
        List<Long> cancelled) {
    private static final WatchRequest ASK_FOR_PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    /** Copies the lists. */
    public Watching {
        others = List.copyOf(others);
        cancelled = List.copyOf(cancelled);
    }

    /** A single watch. */
    public Watching(WatchCreateRequest request, Duration time, Duration pause) {
        this(request, time, pause, List.of(), List.of());
    }

    /** What the client sends at the start. */
    public List<WatchRequest> atStart() {
        return andProgress(Stream.concat(Stream.of(request), others.stream())
                .map(create -> WatchRequest.newBuilder().setCreateRequest(create)));
    }

    /** What the client sends after half of the time. */
    public List<WatchRequest> atHalfTime() {
        return andProgress(cancelled.stream()
                .map(id -> WatchRequest.newBuilder()
                        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))));
    }

    /** Whether the client closes the stream after this response, because its only watch has ended. */
    public boolean endsWith(WatchResponse response) {
        return response.getCanceled() && others.isEmpty();
    }

    private static List<WatchRequest> andProgress(Stream<WatchRequest.Builder> requests) {
        return Stream.concat(requests.map(WatchRequest.Builder::build), Stream.of(ASK_FOR_PROGRESS))
                .toList();
    }
}
