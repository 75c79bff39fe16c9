package io.raftkv.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.proto.MembersAnswer;
import io.raftkv.server.proto.PeerMember;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which members a smaller StatefulSet loses. {@code .ci/kubernetes/life} tests their removal. */
class ShrinkingTest {

    private final Shrinking shrinking = new Shrinking(
            "kv",
            new Url(Url.Scheme.HTTP, "peers.invalid", 2380),
            new PeerClient(new PeerSecurity.Plaintext()),
            new PrintWriter(Writer.nullWriter()));

    @Test
    void onlyHigherPodsOfThisSetAreRemovedTheHighestFirst() {
        var answer = MembersAnswer.newBuilder();
        List.of(
                        "http://kv-2.peers.invalid:2380",
                        "http://kv-3.peers.invalid:2380",
                        "http://kv-10.peers.invalid:2380",
                        "http://kv-4.elsewhere.invalid:2380",
                        "http://kv-2-5.peers.invalid:2380",
                        "http://kv-99999999999.peers.invalid:2380",
                        "http://192.0.2.1:2380")
                .forEach(url -> answer.addMembers(PeerMember.newBuilder().addPeerUrls(url)));

        assertThat(shrinking.surplus(answer.build(), 3))
                .extracting(member -> member.getPeerUrls(0))
                .containsExactly("http://kv-10.peers.invalid:2380", "http://kv-3.peers.invalid:2380");
    }

    @Test
    void aSetWithoutPodsKeepsItsMembers() throws PeerClient.NoAnswerException {
        assertThat(shrinking.attempt(0)).isEqualTo(Shrinking.Progress.DONE);
    }
}
