package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessOptions.ClockKind;
import io.raftkv.jepsen.process.ProcessOptions.NetworkKind;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.process.Program;
import io.raftkv.jepsen.run.TestSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstStartTest {

    @Test
    void serverThatEndsAtItsFirstStartIsAViolationWithItsLastOutput() {
        var program = new Program.Foreign(List.of("sh", "-c", "echo no room here; exit 7"));
        var options = new ProcessOptions(program, NetworkKind.PROXY, ClockKind.SERVER, null);
        var result = ProcessWorld.run(TestSpec.of("register", "none", 1), Schedule.NONE, options, line -> {});
        assertThat(result.isViolated()).isTrue();
        assertThat(result.findings())
                .singleElement()
                .asString()
                .contains("start", "ended by itself with exit status 7", "no room here");
    }

    @Test
    void causeIsShownEvenIfAUsageAndBlankLinesFollowIt() {
        var program = new Program.Foreign(List.of("sh", "-c", "printf 'no such flag\\n\\377\\nusage\\n\\n'; exit 2"));
        var options = new ProcessOptions(program, NetworkKind.PROXY, ClockKind.SERVER, null);

        var result = ProcessWorld.run(TestSpec.of("register", "none", 1), Schedule.NONE, options, line -> {});

        assertThat(result.findings()).asString().contains("its first output: no such flag; its last output: usage");
    }
}
