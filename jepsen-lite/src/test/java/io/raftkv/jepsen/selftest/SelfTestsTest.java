package io.raftkv.jepsen.selftest;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.sim.Build;
import org.junit.jupiter.api.Test;

/** The scenarios that bring servers or stores of their own. The injected bugs of the group {@code rare} show that they can fail. */
class SelfTestsTest {

    /** On links that reorder messages, a client of this seed could not open its session, and was accused. */
    @Test
    void theClientLibraryIsRightOverBadConnections() {
        assertThat(ClientScenario.run(2443, Build.CORRECT)).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void theStoresOnRocksDbSurvivePowerLosses() {
        assertThat(RocksScenario.run(4)).isInstanceOf(Verdict.Valid.class);
    }
}
