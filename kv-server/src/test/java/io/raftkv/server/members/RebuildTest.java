package io.raftkv.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.internal.transport.PeerState;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.MembersAnswer;
import io.raftkv.server.proto.MembersRequest;
import io.raftkv.server.proto.NewcomerAnswer;
import io.raftkv.server.proto.NewcomerRequest;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildTest {

    /** Would replace the member, but fails to say which bootstrap it comes from. */
    private static final class UnknownPeer extends PeerDiscoveryGrpc.PeerDiscoveryImplBase {
        private volatile boolean hasReplaced;

        @Override
        public void members(MembersRequest request, StreamObserver<MembersAnswer> observer) {
            observer.onError(
                    Status.DEADLINE_EXCEEDED.withDescription("too slow").asException());
        }

        @Override
        public void replace(NewcomerRequest request, StreamObserver<NewcomerAnswer> observer) {
            hasReplaced = true;
            observer.onError(Status.UNAVAILABLE.asException());
        }
    }

    @Test
    void aPeerThatMayComeFromAnotherBootstrapIsNotAskedToReplaceTheMember(@TempDir Path data) {
        var urls = FreePorts.pick(2).stream()
                .map(port -> new Url(Url.Scheme.HTTP, "127.0.0.1", port))
                .toList();
        var flags = List.of(
                "--name=n1",
                "--data-dir=" + data,
                "--listen-peer-urls=" + urls.get(0),
                "--initial-advertise-peer-urls=" + urls.get(0),
                "--initial-cluster=n1=" + urls.get(0) + ",n2=" + urls.get(1));
        var config = ServerCommand.parse(flags, Map.of(), new PrintWriter(Writer.nullWriter()))
                .orElseThrow();
        var identity = new ClusterIdentity(0xc1, 0xa1, "n1", ClusterIdentity.Origin.FOUNDER, "", List.of());
        new MemberFile(data).write(new MemberFile.Content(identity, MemberFile.Progress.STARTED));
        var peers = new PeerClient(new PeerSecurity.Plaintext());
        var peer = new UnknownPeer();

        var listening = peers.listen(List.of(urls.get(1)), PeerState.EMPTY, peer);
        try (listening) {
            assertThatThrownBy(() -> new Rebuild(config, peers, 0xa1).newIdentity())
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("too slow");
        }

        assertThat(peer.hasReplaced).isFalse();
    }
}
