package io.raftkv.server.api;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ServerCallStreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.backup.WholeLog;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.state.FrozenStore;
import io.raftkv.server.state.MvccStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends backups of this member's store to clients, each from one state of the store while writes continue. Each has its
 * own thread, because it lasts as long as the client takes to receive it.
 */
final class SnapshotSender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    /** How long a client may receive nothing. */
    static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    /** The memory for sorting the store's events, and for a page of small values. */
    private static final long MEMORY_BYTES = 24 << 20;

    /** The number of copies of the largest value in memory: as stored, decoded, and encoded for the file. */
    private static final long COPIES_OF_A_VALUE = 3;

    /** What is known about the store before it is sent. */
    enum Currency {
        /** A majority has confirmed that it has all acknowledged writes. */
        CONFIRMED,
        /** It may lack some. */
        STALE
    }

    /** May copy the store, and apply the rest of the log to it. */
    @FunctionalInterface
    interface Completion {
        /** Returns null if the store itself is all that can be sent. */
        @Nullable
        WholeLog complete(Currency currency) throws IOException, KvException, StatusException;
    }

    private final MvccStore store;

    private final Function<FrozenStore, EtcdDatabase> format;
    private final String version;
    private final Duration maxPause;
    private final LongAdder sent = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /**
     * Sends backups of this store.
     *
     * @param version the version in the responses
     * @param registry receives the meters
     */
    SnapshotSender(
            MvccStore store,
            Function<FrozenStore, EtcdDatabase> format,
            String version,
            Duration maxPause,
            MeterRegistry registry) {
        this.store = store;

        this.format = format;
        this.version = version;
        this.maxPause = maxPause;
        FunctionCounter.builder("raftkv.backups.sent", sent, LongAdder::sum)
                .description("Snapshots for backups that clients have received completely")
                .register(registry);
        FunctionCounter.builder("raftkv.backups.failed", failed, LongAdder::sum)
                .description(
                        "Snapshots for backups that could not be made, were abandoned, or were made without a majority")
                .register(registry);
    }

    LongAdder sent() {
        return sent;
    }

    LongAdder failed() {
        return failed;
    }

    /**
     * Answers a call when {@code currency} is known. If that fails, so does the call. Returns immediately.
     *
     * @param memory that of the call; it limits how many backups can be sent at the same time
     */
    void send(
            ServerCallStreamObserver<SnapshotResponse> call,
            ResponseMemory memory,
            CompletableFuture<Currency> currency,
            Completion completion) {
        var stream = new SnapshotStream(call, version, maxPause);
        var _ = currency.thenCompose(known -> memory.hold(MEMORY_BYTES).thenAccept(isGranted -> {
                    if (isGranted) {
                        Thread.ofPlatform()
                                .name("snapshot")
                                .daemon()
                                .start(() -> answer(call, stream, memory, known, completion));
                    } else {
                        fail(call, new KvException(KvError.ANSWER_TOO_LARGE));
                    }
                }))
                .exceptionally(failure -> {
                    call.onError(Responses.statusOf(RaftNode.causeOf(failure)).asRuntimeException());
                    return null;
                });
    }

    private void answer(
            ServerCallStreamObserver<SnapshotResponse> call,
            SnapshotStream stream,
            ResponseMemory memory,
            Currency currency,
            Completion completion) {
        try (WholeLog whole = completion.complete(currency)) {
            write(whole == null ? store : whole.store(), stream, memory);
            call.onCompleted();
            if (currency == Currency.STALE) {
                LOG.warn(
                        "no majority has confirmed the snapshot for a backup, so it may lack acknowledged writes withWholeLog={}",
                        whole != null);
            }
            (currency == Currency.STALE ? failed : sent).increment();
        } catch (SnapshotStream.ClientGoneException gone) {
            failed.increment();
            LOG.info("snapshot for a backup abandoned, the client has disconnected");
            call.onError(Status.CANCELLED.asRuntimeException()); // returns the memory
        } catch (SnapshotStream.ClientTooSlowException slow) {
            failed.increment();
            LOG.warn("snapshot for a backup abandoned, the client reads too slowly");
            call.onError(Status.DEADLINE_EXCEEDED
                    .withDescription("etcdserver: the snapshot was abandoned because its client reads too slowly")
                    .asRuntimeException());
        } catch (StatusException refused) {
            failed.increment();
            call.onError(refused);
        } catch (IOException e) {
            failed.increment();
            call.onError(Status.UNAVAILABLE
                    .withDescription("etcdserver: " + e.getMessage())
                    .asRuntimeException());
        } catch (KvException | RuntimeException e) {
            fail(call, e);
        }
    }

    private void fail(ServerCallStreamObserver<SnapshotResponse> call, Exception cause) {
        failed.increment();
        call.onError(Responses.statusOf(cause).asRuntimeException());
    }

    private void write(MvccStore source, SnapshotStream stream, ResponseMemory memory) throws KvException, IOException {
        try (var frozen = source.freeze()) {
            if (!memory.hold(COPIES_OF_A_VALUE * frozen.largestValueBytes()).join()) {
                throw new KvException(KvError.ANSWER_TOO_LARGE);
            }
            stream.requireClient();
            var file = format.apply(frozen).toFile();
            stream.begin(file.sizeInBytes());
            byte[] digest = EtcdDatabase.writeTo(file, stream);
            stream.flush();
            stream.write(digest);
            stream.flush();
            LOG.info(
                    "snapshot for a backup sent revision={} bytes={}",
                    frozen.state().revision(),
                    file.sizeInBytes());
        }
    }
}
