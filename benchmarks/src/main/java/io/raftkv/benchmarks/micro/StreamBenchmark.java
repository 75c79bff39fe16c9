package io.raftkv.benchmarks.micro;

import static java.util.Objects.requireNonNull;

import io.raftkv.benchmarks.compare.Leftovers;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The cost of sending AppendEntries to another JVM on this machine and receiving the responses, over the gRPC streams
 * that servers use. The receiver has no log. The allocation is that of the sender.
 */
@Warmup(iterations = 5, time = 2)
public class StreamBenchmark extends Microbenchmark {

    private static final int MESSAGES = 500;
    private static final int WINDOW = 16;
    private static final int BATCH = 64;
    private static final int TRIES = 300;
    private static final Duration TRY = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<LogEntry> entries = CommandEntries.first(BATCH);
    private @Nullable Leftovers leftovers;
    private @Nullable Transport transport;
    private @Nullable StreamLeader leader;

    /** Starts the receiver, and returns when it responds. */
    @Setup(Level.Trial)
    public void connect() throws IOException, InterruptedException {
        var ports = FreePorts.pick(2);
        leftovers = Leftovers.below(Surroundings.target());
        transport = StreamPeer.transport(StreamPeer.LEADER, ports.get(0), StreamPeer.FOLLOWER, ports.get(1));
        leader = new StreamLeader(transport);
        transport.start(leader);
        var log = leftovers.directory().resolve("peer.log");
        StreamPeer.start(leftovers, log, ports.get(1), ports.get(0));
        for (int i = 0; i < TRIES; i++) {
            if (leader.send(List.of(), 1, 1, TRY)) {
                return;
            }
        }
        throw new IOException("the other end does not answer. Its log ends with\n" + Leftovers.tail(log));
    }

    /** Stops the receiver. */
    @TearDown(Level.Trial)
    public void close() {
        requireNonNull(transport).close();
        requireNonNull(leftovers).close();
    }

    /** A heartbeat and its response, one after another: the latency of the streams. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public void roundTrip() throws InterruptedException {
        send(List.of(), 1);
    }

    /** Messages with 64 entries of 256 bytes, 16 of them in flight: the throughput of the streams. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public void pipelineOf64Entries() throws InterruptedException {
        send(entries, WINDOW);
    }

    private void send(List<LogEntry> toSend, int window) throws InterruptedException {
        if (!requireNonNull(leader).send(toSend, MESSAGES, window, TIMEOUT)) {
            throw new IllegalStateException("not all of " + MESSAGES + " messages were answered within " + TIMEOUT
                    + "; was the connection lost?");
        }
    }
}
