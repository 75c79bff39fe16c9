package io.raftkv.jepsen.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.workload.NotDoneException;
import io.raftkv.jepsen.workload.Watching;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.watch.Subscriber;
import io.raftkv.server.watch.WatchStream;
import io.raftkv.server.watch.Watches;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A client with one stream of watches of limited duration at a simulated server. While the client pauses, the
 * server must keep its events.
 */
final class WatchingClient implements Subscriber {

    private final Simulation simulation;
    private final Watching watching;
    private final WatchStream stream;
    private final List<WatchResponse> read = new ArrayList<>();
    private final CompletableFuture<List<WatchResponse>> outcome = new CompletableFuture<>();
    private boolean pauses;
    private boolean isCancelled;

    private WatchingClient(Simulation simulation, Watches watches, Watching watching) {
        this.simulation = simulation;
        this.watching = watching;
        this.stream = watches.open(this);
    }

    /** Starts a watch. Completes with the responses that the client has read, but never if the server stops first. */
    static CompletableFuture<List<WatchResponse>> watch(Simulation simulation, Watches watches, Watching watching) {
        var client = new WatchingClient(simulation, watches, watching);
        watching.atStart().forEach(client.stream::take);
        long nanos = watching.time().toNanos();
        simulation.schedule(nanos / 2, () -> watching.atHalfTime().forEach(client.stream::take));
        simulation.schedule(nanos, client.stream::close);
        return client.outcome;
    }

    @Override
    public boolean isReady() {
        return !pauses;
    }

    @Override
    public void send(ByteString response) {
        WatchResponse next;
        try {
            next = WatchResponse.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the watches sent an invalid response", e);
        }
        if (isCancelled) {
            return; // progress of a stream without any watch
        }
        read.add(next);
        isCancelled = watching.endsWith(next);
        if (isCancelled) {
            stream.close();
        }
        if (!pauses && watching.pause().isPositive()) {
            pauses = true;
            simulation.schedule(watching.pause().toNanos(), () -> {
                pauses = false;
                stream.ready();
            });
        }
    }

    @Override
    public void requestDone() {}

    @Override
    public void end() {
        outcome.complete(List.copyOf(read));
    }

    @Override
    public void fail() {
        outcome.completeExceptionally(new NotDoneException("the watches of this server failed"));
    }
}
