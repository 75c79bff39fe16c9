package io.raftkv.raft.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.RoutedMessage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer sends arbitrary bytes as a message, on either lane. */
class DamagedEnvelopeTest implements FuzzTarget {

    private static final RoutedMessageCodec CODEC = new RoutedMessageCodec(new Envelopes(7, 8));

    @Test
    void envelopeIsRefusedOrMeansTheSameWhenSentOn(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @Override
    public List<byte[]> seeds(Path directory) {
        var position = new LogPosition(4, 2);
        var members = Configuration.of(new TreeMap<>(Map.of(1L, "a:1", 2L, "b:1")));
        var proposal = new Proposal(1, ByteBuffer.allocate(2));
        var entries = List.of(LogEntry.command(5, 2, 1, proposal), LogEntry.configuration(6, 3, 0, 0, members));
        var install = new InstallSnapshot(1, 2, 3, new SnapshotMetadata(position, members));
        var manifest = new SnapshotManifest(9, 4, List.of(new SnapshotFile("state", 2)));
        int checksum = SnapshotPart.Chunk.checksumOf(proposal.payload());
        return Stream.of(
                        CODEC.of(new AppendEntries(1, 2, 3, position, entries, 4, 1)),
                        CODEC.of(new AppendEntriesResponse.Rejected(1, 2, 3, 1, 5, position)),
                        CODEC.of(new PreVote(1, 2, 3, position)),
                        CODEC.of(new ForwardedProposals(1, 2, 3, List.of(proposal))),
                        CODEC.of(new SnapshotPart.Offer(install, manifest)),
                        CODEC.of(new SnapshotPart.Chunk(1, 2, 9, 1, checksum, proposal.payload())),
                        new RoutedMessage.Heartbeat(1, 2, List.of(new RoutedMessage.Idle(1, 2, 3, 4, 5))))
                .map(routed -> CODEC.encode(routed).toByteArray())
                .toList();
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws MalformedMessageException {
        return accepts(input, Lane.CONSENSUS) || accepts(input, Lane.SNAPSHOT);
    }

    private static boolean accepts(byte[] input, Lane lane) throws MalformedMessageException {
        RoutedMessage routed;
        try {
            routed = RoutedMessageCodec.decode(1, 2, lane, MessageDecoder.parse(input));
        } catch (MalformedMessageException refused) {
            assertThat(refused.getMessage()).isNotBlank();
            return false;
        }
        assertThat(RoutedMessageCodec.decode(1, 2, lane, CODEC.encode(routed))).isEqualTo(routed);
        return true;
    }
}
