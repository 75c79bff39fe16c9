package io.raftkv.raft.internal.node.snapshot;

import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.Transport;
import java.nio.ByteBuffer;

/**
 * Sends one snapshot to one server. It offers the snapshot, continues from the offset in the server's answer, and keeps
 * a window of unacknowledged bytes. If it receives no answer for a while, it offers the snapshot again and resumes from
 * the last acknowledged byte.
 *
 * <p>On a slow link, silence does not mean loss. The offer then waits behind the chunks, so nothing is sent again as long
 * as their acknowledgements arrive.
 */
final class OutgoingSnapshot {

    private static final long RETRIES_BEFORE_GIVING_UP = 10;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long NANOS_BETWEEN_REPORTS = 10 * NANOS_PER_SECOND;

    private enum State {
        /** Waits for the server to say from which offset to continue. */
        OFFERED,
        /** Sends chunks. Falls back to {@link #OFFERED} if the server stops answering. */
        SENDING,
        /** Sends nothing until it is time to give up, because the server would probably decline again. */
        DECLINED,
        /** The server has acknowledged every byte. */
        COMPLETE,
        /** The server has made no progress for too long. */
        GIVEN_UP
    }

    private final InstallSnapshot request;
    private final Snapshot snapshot;
    private final RaftNodeConfig.Snapshots config;
    private final Transport transport;

    private final long totalBytes;

    private State state = State.OFFERED;
    private long sent;
    private long acknowledged;

    /**
     * The last offset from which the server has asked for the chunks, by answering an offer or by acknowledging it twice. The
     * chunks are sent once for each such offset, and again only when no answer arrives for a while.
     */
    private long askedAgainFor = -1;

    /** Whether a chunk was acknowledged after the snapshot had been offered again. */
    private boolean isLate;

    private long lastProgress;
    private long retryAt;
    private long reportedAt;

    /** When the next chunk may be sent without exceeding the rate limit, in nanoseconds. */
    private long nextChunkAt;

    OutgoingSnapshot(
            InstallSnapshot request,
            Snapshot snapshot,
            RaftNodeConfig.Snapshots config,
            Transport transport,
            long now) {
        this.request = request;
        this.snapshot = snapshot;
        this.config = config;
        this.transport = transport;
        this.totalBytes = snapshot.manifest().totalBytes();
        this.lastProgress = now;
        this.reportedAt = now;
        offer(now);
    }

    InstallSnapshot request() {
        return request;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** Whether the whole snapshot was acknowledged, or the transfer was given up. */
    boolean hasEnded() {
        return state == State.COMPLETE || state == State.GIVEN_UP;
    }

    /** If so, the snapshot's data is not read again. */
    boolean isDeclined() {
        return state == State.DECLINED;
    }

    boolean isComplete() {
        return state == State.COMPLETE;
    }

    /** Whether a line about the progress is due. If so, the next one is due some seconds later. */
    boolean takeReport(long now) {
        boolean isDue = state == State.SENDING && now - reportedAt >= NANOS_BETWEEN_REPORTS;
        reportedAt = isDue ? now : reportedAt;
        return isDue;
    }

    /** Bytes that the server has acknowledged. */
    long acknowledged() {
        return acknowledged;
    }

    private void offer(long now) {
        state = State.OFFERED;
        retryAt = now + retryNanos();
        transport.send(new SnapshotPart.Offer(request, snapshot.manifest()));
    }

    /** The server has all bytes before {@code offset}. */
    void progress(long offset, long now) {
        if (state == State.DECLINED || hasEnded() || offset > totalBytes) {
            return;
        }
        if (state == State.OFFERED && acknowledged < offset && offset < sent) {
            noteLateProgress(offset, now);
        } else if (state == State.OFFERED) {
            sent = offset;
            askedAgainFor = offset; // the answers to further offers may follow
            advance(offset, now);
        } else if (offset > acknowledged) {
            advance(offset, now);
        } else if (offset == acknowledged && sent > acknowledged && askedAgainFor != offset) {
            askedAgainFor = offset;
            sent = offset;
        }
    }

    /**
     * Handles a partial acknowledgement that arrives after the snapshot was offered again. The remaining chunks are delayed or
     * lost. A second such acknowledgement shows that they are delayed, so the next offer is postponed: it would only queue behind
     * them.
     */
    private void noteLateProgress(long offset, long now) {
        if (isLate) {
            retryAt = now
                    + Math.clamp(
                            2 * (now - lastProgress),
                            retryNanos(),
                            config.giveUpAfter().toNanos());
        }
        isLate = true;
        acknowledged = offset;
        lastProgress = now;
    }

    private long retryNanos() {
        return config.giveUpAfter().toNanos() / RETRIES_BEFORE_GIVING_UP;
    }

    private void advance(long offset, long now) {
        isLate = false;
        state = offset == totalBytes ? State.COMPLETE : State.SENDING;
        acknowledged = offset;
        lastProgress = now;
        retryAt = now + retryNanos();
    }

    void declined(long now) {
        if (!hasEnded()) {
            state = State.DECLINED;
            lastProgress = now;
        }
    }

    /** Sends as much as the window and the rate limit allow. Returns when to call it again, in nanoseconds. */
    long run(long now) {
        long giveUpAt = lastProgress + config.giveUpAfter().toNanos();
        if (!hasEnded() && now - giveUpAt >= 0) {
            state = State.GIVEN_UP;
        }
        return switch (state) {
            case OFFERED, SENDING -> send(now);
            case DECLINED -> giveUpAt;
            case COMPLETE, GIVEN_UP -> LoopBody.WHEN_WOKEN;
        };
    }

    private long send(long now) {
        if (now >= retryAt) {
            offer(now);
        }
        while (state == State.SENDING && sent < totalBytes && sent - acknowledged < config.windowBytes()) {
            if (now < nextChunkAt) {
                return Math.min(retryAt, nextChunkAt);
            }
            sendChunk(now);
        }
        return retryAt;
    }

    private void sendChunk(long now) {
        int length = (int) Math.min(config.chunkBytes(), totalBytes - sent);
        var data = ByteBuffer.allocate(length);
        snapshot.read(sent, data);
        int checksum = SnapshotPart.Chunk.checksumOf(data.flip());
        transport.send(new SnapshotPart.Chunk(
                request.from(), request.to(), snapshot.manifest().id(), sent, checksum, data.asReadOnlyBuffer()));
        sent += length;
        if (config.bytesPerSecond() != Long.MAX_VALUE) {
            nextChunkAt = Math.max(nextChunkAt, now) + length * NANOS_PER_SECOND / config.bytesPerSecond();
        }
    }
}
