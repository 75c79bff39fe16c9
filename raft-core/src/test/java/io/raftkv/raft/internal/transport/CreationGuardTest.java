package io.raftkv.raft.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Server 1 of five recovers from a log that ends at entry 10 of term 2. */
class CreationGuardTest {
    private static final long FORMER = 0xa;
    private static final long NEW = 0xb;
    private static final CreationGuard.Source SOURCE = new CreationGuard.Source(
            FORMER,
            Map.of(0L, 1L),
            Set.of(1L),
            Configuration.of(new TreeMap<>(Map.of(1L, "a:1", 2L, "a:2", 3L, "a:3", 4L, "a:4", 5L, "a:5"))),
            new LogPosition(10, 2));
    private static final CreationGuard RECOVERY = new CreationGuard(NEW, Set.of(), SOURCE, Set.of());

    private final List<String> warnings = new ArrayList<>();

    @Test
    void minorityWithoutNewerDataIsOnlyNamed() {
        assertThat(check(RECOVERY, peer(FORMER, 2, 10, 2))).isEmpty();
        assertThat(warnings).singleElement().asString().contains("server 2 at a:2");
    }

    @Test
    void majorityWithThisServerPreventsARecovery() {
        assertThat(check(RECOVERY, peer(FORMER, 2, 1, 1), peer(FORMER, 3, 1, 1)))
                .contains("has not lost its majority", "a:2", "a:3", "abandon a");
    }

    @Test
    void memberThatMayHaveNewerDataPreventsARecovery() {
        for (var peer : List.of(peer(FORMER, 2, 11, 1), peer(FORMER, 2, 9, 3), PeerState.creating("a:2", FORMER, 2))) {
            assertThat(check(RECOVERY, peer)).contains("may have newer data: server 2");
        }
    }

    @Test
    void operatorCanAbandonOnlyTheNamedClusterAndNeverOneWithTheNewId() {
        var insisting = new CreationGuard(NEW, Set.of(), SOURCE, Set.of(FORMER, NEW));

        assertThat(check(insisting, peer(FORMER, 2, 99, 9))).isEmpty();
        assertThat(warnings).hasSize(1);
        assertThat(check(insisting, peer(0xc, 2, 1, 1))).contains("cluster c exists");
        assertThat(check(insisting, peer(NEW, 2, 1, 1)))
                .contains("cluster b exists")
                .doesNotContain("abandon");
    }

    @Test
    void addedMemberPreventsABootstrapUnlessAnInitialOneRunsToo() {
        var bootstrap = new CreationGuard(NEW, Set.of(2L, 3L), null, Set.of());

        assertThat(check(bootstrap, peer(NEW, 4, 5, 1))).contains("cluster b exists");
        assertThat(check(bootstrap, peer(NEW, 4, 5, 1), peer(NEW, 2, 5, 1))).isEmpty();
    }

    @Test
    void lateInitialMemberStillRespectsAnotherCluster() {
        var bootstrap = new CreationGuard(NEW, Set.of(2L, 3L), null, Set.of());

        assertThat(check(bootstrap, peer(NEW, 2, 1, 1), peer(FORMER, 4, 5, 1))).contains("cluster a exists");
    }

    @Test
    void serverThatGivesNoAnswerPreventsAClusterOfOne() {
        assertThat(check(new CreationGuard(NEW, Set.of(), null, Set.of()), PeerState.unidentified("a:2")))
                .contains("give no answer: a:2");
    }

    @Test
    @Tag("slow")
    void memberThatHangsPreventsARecovery() throws IOException, InterruptedException {
        try (var hanging = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var survey = new PeerSurvey(
                        new PeerChannels(new PeerSecurity.Plaintext()), PeerState.EMPTY, Duration.ZERO)) {
            String address = "127.0.0.1:" + hanging.getLocalPort();

            assertThat(check(RECOVERY, survey.run(List.of(address)).toArray(PeerState[]::new)))
                    .contains("give no answer: " + address);
        }
    }

    private String check(CreationGuard guard, PeerState... running) {
        return guard.check(List.of(running), warnings::add)
                .map(refusal -> refusal.message("abandon %s"))
                .orElse("");
    }

    private static PeerState peer(long cluster, long id, long index, long term) {
        return new PeerState("a:" + id, cluster, id, true, false, new LogPosition(index, term), Map.of(0L, 1L));
    }
}
