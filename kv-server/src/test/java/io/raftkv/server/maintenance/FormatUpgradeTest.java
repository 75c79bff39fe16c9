package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.SimulatedMember;
import io.raftkv.server.members.ClusterVersion;
import io.raftkv.server.members.MemberRecords;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.TestStore;
import io.raftkv.server.proto.MemberAttributes;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormatUpgradeTest {
    @ParameterizedTest
    @CsvSource({"0, 9, true", "0, 8, false", "1000000, 9, false"})
    void onlyALargeStoreWhoseMembersAreAllUpgradedChangesItsFormat(long largeBytes, int level, boolean changes)
            throws KvException {
        var member = new SimulatedMember();
        member.await(new MemberRecords(member.replicated())
                .remember(MemberAttributes.newBuilder().setId(1).setLevel(level).build()));
        var test = new TestStore();
        test.store = new MvccStore(test.memory, new StoreLimits(10, 0, 0, largeBytes, 0));

        new FormatUpgrade(test.store, "default", new ClusterVersion(member.node(), member.replicated())).check();
        member.letPass(Duration.ofSeconds(1));
        test.put("a", "1");

        assertThat(test.store.state().separatesValues()).isEqualTo(changes);
    }

    @ParameterizedTest
    @CsvSource({"16384, 0, true", "16383, 0, false", "16384, 1000000, false"})
    void smallStoreSeparatesOnlyLargeValuesAndOnlyIfItHasTheSpace(int valueBytes, long quota, boolean isDue)
            throws KvException {
        var test = new TestStore();
        test.store = new MvccStore(test.memory, new StoreLimits(10, 0, 0, 2 << 20, 0));
        test.store.migration().stayBelow(() -> quota);

        for (int key = 0; key < 10; key++) {
            test.put("k" + key, "v".repeat(valueBytes));
        }

        assertThat(test.store.shouldSeparateValues()).isEqualTo(isDue);
    }
}
