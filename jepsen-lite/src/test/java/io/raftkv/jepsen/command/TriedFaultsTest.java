package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TriedFaultsTest {

    @Test
    void kindsAreUselessUntilTheyTakeEffectAndOneMissIsForgiven() {
        var faults = new TriedFaults();
        faults.addRun(List.of("partition", "partition", "pause"), "pause"::equals);
        assertThat(faults.useless()).containsExactly("partition");
        assertThat(faults.wereOftenUseless()).isFalse();

        faults.addRun(List.of("bridge"), nemesis -> false);
        assertThat(faults.wereOftenUseless()).isTrue();

        faults.addRun(List.of("partition"), nemesis -> true);
        assertThat(faults.useless()).containsExactly("bridge");
        assertThat(faults.wereOftenUseless()).isFalse();
    }
}
