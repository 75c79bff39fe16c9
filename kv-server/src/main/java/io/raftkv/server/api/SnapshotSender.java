package io.raftkv.server.api;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.state.FrozenStore;
import io.raftkv.server.state.MvccStore;
import java.io.IOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.function.Function;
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

    private final MvccStore store;

    private final Function<FrozenStore, EtcdDatabase> format;
    private final String version;
    private final Duration maxPause;
    private final Counter sent;
    private final Counter failed;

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
        this.sent = Counter.builder("raftkv.backups.sent")
                .description("Snapshots for backups that clients have received completely")
                .register(registry);
        this.failed = Counter.builder("raftkv.backups.failed")
                .description("Snapshots for backups that were refused or abandoned")
                .register(registry);
    }

    /**
     * Answers a call. Returns immediately.
     *
     * @param memory that of the call; it limits how many backups can be sent at the same time
     */
    void send(ServerCallStreamObserver<SnapshotResponse> call, ResponseMemory memory) {
        var stream = new SnapshotStream(call, version, maxPause);
        var unused = memory.hold(MEMORY_BYTES).thenAccept(isGranted -> {
            if (isGranted) {
                Thread.ofPlatform().name("snapshot").daemon().start(() -> answer(call, stream, memory));
            } else {
                fail(call, new KvException(KvError.ANSWER_TOO_LARGE));
            }
        });
    }

    private void answer(ServerCallStreamObserver<SnapshotResponse> call, SnapshotStream stream, ResponseMemory memory) {
        try {
            write(stream, memory);
            call.onCompleted();
            sent.increment();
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
        } catch (KvException | IOException | RuntimeException e) {
            fail(call, e);
        }
    }

    private void fail(ServerCallStreamObserver<SnapshotResponse> call, Exception cause) {
        failed.increment();
        call.onError(Answers.statusOf(cause).asRuntimeException());
    }

    private void write(SnapshotStream stream, ResponseMemory memory) throws KvException, IOException {
        try (var frozen = store.freeze()) {
            if (!memory.hold(COPIES_OF_A_VALUE * frozen.largestValueBytes()).join()) {
                throw new KvException(KvError.ANSWER_TOO_LARGE);
            }
            stream.requireClient();
            var file = format.apply(frozen).toFile();
            stream.begin(file.sizeInBytes());
            var digest = sha256();
            file.writeTo(new DigestOutputStream(stream, digest));
            stream.flush();
            stream.write(digest.digest());
            stream.flush();
            LOG.info(
                    "snapshot for a backup sent revision={} bytes={}",
                    frozen.state().revision(),
                    file.sizeInBytes());
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java runtime has SHA-256", impossible);
        }
    }
}
