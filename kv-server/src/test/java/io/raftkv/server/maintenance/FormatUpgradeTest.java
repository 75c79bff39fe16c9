package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.TestStore;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormatUpgradeTest {
    @ParameterizedTest
    @CsvSource({"0, true", "1000000, false"})
    void onlyALargeStoreChangesItsFormat(long largeBytes, boolean changes) throws KvException {
        var test = new TestStore();
        test.store = new MvccStore(test.memory, new StoreLimits(10, 0, 0, largeBytes, 0));

        new FormatUpgrade(test.store, "default").check();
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
