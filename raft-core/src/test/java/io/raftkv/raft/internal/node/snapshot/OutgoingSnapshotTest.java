package io.raftkv.raft.internal.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transfer with the default settings over a link of limited bandwidth, in simulated time. */
class OutgoingSnapshotTest {

    private static final long BYTES = 20 << 20;
    private static final int STEPS_PER_SECOND = 100;
    private static final int OFFER_BYTES = 1_000;

    private final Link link = new Link();
    private final OutgoingSnapshot transfer = new OutgoingSnapshot(
            new InstallSnapshot(1, 2, 1, new SnapshotMetadata(new LogPosition(4, 1), Configuration.of(1L, 2L))),
            new Zeros(),
            RaftNodeConfig.Snapshots.DEFAULTS,
            link,
            0);

    private long now;

    @ParameterizedTest
    @ValueSource(ints = {30_000, 100_000, 250_000, 10_000_000})
    void slowLinkCarriesEachByteOnce(int bytesPerSecond) {
        finish(bytesPerSecond);

        assertThat(transfer.isComplete()).isTrue();
        assertThat(link.chunkBytes).isEqualTo(BYTES);
    }

    @Test
    void whatABrokenConnectionHasLostIsSentAgain() {
        while (link.received < BYTES / 4) {
            step(1_000_000);
        }
        link.received += RaftNodeConfig.Snapshots.DEFAULTS.chunkBytes(); // its acknowledgement is lost too
        for (int i = 0; i < 5 * STEPS_PER_SECOND; i++) {
            step(0);
            link.parts.clear();
        }

        finish(1_000_000);

        assertThat(transfer.isComplete()).isTrue();
    }

    private void finish(int bytesPerSecond) {
        while (!transfer.hasEnded()) {
            step(bytesPerSecond);
        }
    }

    private void step(int bytesPerSecond) {
        now += Duration.ofSeconds(1).toNanos() / STEPS_PER_SECOND;
        link.carry(bytesPerSecond / STEPS_PER_SECOND);
        transfer.run(now);
    }

    /** Delivers in order, to a receiver that answers as {@link IncomingSnapshots} does. */
    private final class Link implements Transport {
        private final Queue<SnapshotPart> parts = new ArrayDeque<>();
        private long carried;
        private long chunkBytes;
        private long received;

        void carry(long bytes) {
            carried = parts.isEmpty() ? 0 : carried + bytes;
            while (!parts.isEmpty() && sizeOf(parts.element()) <= carried) {
                carried -= sizeOf(parts.element());
                deliver(parts.remove());
            }
        }

        private void deliver(SnapshotPart part) {
            if (part instanceof SnapshotPart.Chunk chunk) {
                if (chunk.offset() < received) {
                    return;
                }
                received += chunk.offset() == received ? sizeOf(chunk) : 0;
            }
            transfer.progress(received, now);
        }

        private static long sizeOf(SnapshotPart part) {
            return part instanceof SnapshotPart.Chunk chunk ? chunk.data().remaining() : OFFER_BYTES;
        }

        @Override
        public void send(SnapshotPart part) {
            parts.add(part);
            chunkBytes += part instanceof SnapshotPart.Chunk ? sizeOf(part) : 0;
        }

        @Override
        public void send(Message message) {}

        @Override
        public void start(Receiver receiver) {}

        @Override
        public void setPeers(Map<Long, String> addresses) {}

        @Override
        public void close() {}
    }

    private static final class Zeros implements Snapshot {
        @Override
        public SnapshotManifest manifest() {
            return new SnapshotManifest(1, 4, List.of(new SnapshotFile("state", BYTES)));
        }

        @Override
        public void read(long offset, ByteBuffer target) {
            target.position(target.limit());
        }

        @Override
        public void close() {}
    }
}
