package io.raftkv.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.lock.SimulatedLocks;
import io.raftkv.server.permissions.Caller;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when leases end while the disk of the only member hangs or is slow. */
class StalledDiskTest {
    private static final Duration STEP = Duration.ofMillis(100);

    private final SimulatedLocks services = new SimulatedLocks();
    private final SimulatedMember member = services.member();

    @ParameterizedTest
    @ValueSource(ints = {6, 8, 20})
    void leasesThatAreRenewedEverySecondSurviveAHang(int seconds) {
        var leases = Stream.generate(() -> services.grant(5)).limit(10).toList();
        renewInTurn(leases, 3);

        member.disk().slowDown(Duration.ofSeconds(seconds));
        renewInTurn(leases, seconds);
        long lastOfHang = member.node().status().lastLogIndex();
        member.disk().repair();
        renewInTurn(leases, 3);

        assertThat(member.node().status().appliedIndex()).isGreaterThan(lastOfHang);
        assertThat(leases).allMatch(this::exists);
    }

    @Test
    void timeInWhichNothingCanBeCommittedDoesNotCount() {
        long lease = services.grant(5);

        member.disk().slowDown(Duration.ofSeconds(20));
        writeFor(20);
        member.disk().repair();
        writeFor(2);
        assertThat(exists(lease)).isTrue();

        writeFor(3);
        assertThat(exists(lease)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {4_000, 4_500, 4_700, 4_900, 4_950})
    void expiryDoesNotOvertakeARenewalThatWaitsForAnother(int millisAfterGrant) {
        long other = services.grant(60);
        long lease = services.grant(5);
        member.letPass(Duration.ofMillis(millisAfterGrant));

        member.disk().slowDown(Duration.ofMillis(1_400));
        var _ = services.leases().keepAlive(other, Caller.MEMBER);
        var renewal = services.leases().keepAlive(lease, Caller.MEMBER);

        assertThat(member.await(renewal)).isEqualTo(5);
    }

    /** A wait for a commit counts at most 1.5 s. This member compacts its log often, so a commit takes about three fsyncs. */
    @ParameterizedTest
    @CsvSource({"0, 22", "50, 22", "400, 25", "1200, 60", "3000, 140"})
    void abandonedLeaseEndsUnderConstantLoad(int millisPerFsync, int withinSeconds) {
        long lease = services.grant(20);
        member.disk().slowDown(Duration.ofMillis(millisPerFsync));

        writeFor(19);
        assertThat(exists(lease)).isTrue();

        writeFor(withinSeconds - 19);
        assertThat(exists(lease)).isFalse();
    }

    private void renewInTurn(List<Long> leases, int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            var _ = services.leases().keepAlive(leases.get(step % leases.size()), Caller.MEMBER);
            member.letPass(STEP);
        }
    }

    private void writeFor(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            write();
            member.letPass(STEP);
        }
    }

    private void write() {
        var _ = member.replicated()
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key"))
                        .build());
    }

    private boolean exists(long lease) {
        return member.store().leases().find(lease) != null;
    }
}
