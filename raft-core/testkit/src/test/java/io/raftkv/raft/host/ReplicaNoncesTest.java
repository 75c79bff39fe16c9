package io.raftkv.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosted replicas that have the same ids as earlier ones. */
class ReplicaNoncesTest {
    private static final long GROUP = 2;

    private Hosts hosts;

    private void startGroup(long seed) {
        hosts = new Hosts(seed, 5, 0);
        LongStream.of(1, 2, 3).forEach(this::start);
        assertThat(add(1, 5)).isEqualTo(5);
        hosts.runFor(3);
    }

    private void start(long host) {
        hosts.startUnchecked(GROUP, host, 1, 2, 3);
    }

    private Long add(long host, long number) {
        hosts.runFor(5);
        return hosts.await(hosts.add(GROUP, host, number));
    }

    private String failureOn(long host) {
        return hosts.node(GROUP, host)
                .failure()
                .toCompletableFuture()
                .handle((never, failure) -> failure.getMessage())
                .getNow("none");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void replicaThatLostItsDataFailsAndTheOthersGoOn(long seed) {
        startGroup(seed);
        hosts.delete(GROUP, 3);
        start(3);

        assertThat(add(1, 1)).isEqualTo(6);
        assertThat(add(2, 1)).isEqualTo(7);
        assertThat(failureOn(3)).contains("has taken part in the cluster before");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void replicaThatLostItsDataElectsNoLeaderThatLacksAWrite(long seed) {
        startGroup(seed);
        hosts.node(GROUP, 2).close();
        assertThat(add(1, 1)).isEqualTo(6);
        hosts.node(GROUP, 1).close();
        hosts.delete(GROUP, 3);

        start(2);
        start(3);
        assertThat(add(2, 10)).isNull();

        start(1);
        assertThat(add(2, 1)).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void replicaOfADeletedGroupAnswersNothingForANewGroupWithItsIds(long seed) {
        startGroup(seed);
        hosts.node(GROUP, 3).close();
        LongStream.of(1, 2).forEach(host -> hosts.delete(GROUP, host));
        LongStream.of(1, 2).forEach(this::start);
        assertThat(add(1, 100)).isEqualTo(100);

        start(3);

        assertThat(add(3, 1)).isNull();
        assertThat(add(1, 1)).isEqualTo(101);
    }

    @Test
    void replicaOfADeletedGroupAnswersNothingForANewGroupWithOtherPeers() {
        startGroup(1);
        hosts.node(GROUP, 3).close();
        LongStream.of(1, 2).forEach(host -> hosts.delete(GROUP, host));
        LongStream.of(4, 5).forEach(host -> hosts.startUnchecked(GROUP, host, 3, 4, 5));
        assertThat(add(4, 100)).isEqualTo(100);

        start(3);

        assertThat(add(3, 1)).isNull();
        assertThat(add(4, 1)).isEqualTo(101);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void replicaThatLostOnlyItsNoncesTakesPart(long host) throws IOException {
        startGroup(1);
        hosts.deleteNonces(GROUP, host);
        start(host);

        assertThat(add(host, 1)).isEqualTo(6);
    }

    @Test
    void groupOfAReleaseWithoutNoncesNoticesALaterLossOfData() throws IOException {
        startGroup(1);
        for (long host = 1; host <= 3; host++) {
            hosts.deleteNonces(GROUP, host);
        }
        LongStream.of(1, 2, 3).forEach(this::start);
        assertThat(add(1, 1)).isEqualTo(6);
        hosts.runFor(3);

        hosts.delete(GROUP, 3);
        start(3);

        assertThat(add(1, 1)).isEqualTo(7);
        assertThat(failureOn(3)).contains("has taken part in the cluster before");
    }

    @Test
    void initialMemberThatStartsLateTakesPart() {
        hosts = new Hosts(1, 3, 0);
        LongStream.of(1, 2).forEach(this::start);
        assertThat(add(1, 5)).isEqualTo(5);
        hosts.node(GROUP, 1).close();

        start(3);

        assertThat(add(3, 1)).isEqualTo(6);
    }
}
