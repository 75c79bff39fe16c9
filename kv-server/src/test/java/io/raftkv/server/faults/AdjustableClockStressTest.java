package io.raftkv.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.Race;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledIfSystemProperty(named = Race.SECONDS, matches = "\\d+")
@Isolated
class AdjustableClockStressTest {

    @Test
    void jumpsOfTwoThreadsAddUp() {
        new Race<>(() -> new AdjustableClock(() -> 0), clock -> clock.jump(1), clock -> clock.jump(2))
                .check(clock -> assertThat(clock.getAsLong()).isEqualTo(3));
    }
}
