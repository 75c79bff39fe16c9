package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.ctl.format.Durations;
import io.raftkv.common.FlagDuration;
import io.raftkv.jepsen.system.internal.SystemFile;
import io.raftkv.raft.sim.FaultSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuantitiesTest {
    @ParameterizedTest
    @CsvSource({"500ms, 500", "1.5s, 1500", ".5m, 30000", "1m30s, 90000", "1500000us, 1500", "0.1h, 360000"})
    void testerServerAndKvctlReadTheSameDurations(String text, long millis, @TempDir Path directory)
            throws IOException {
        Path system = Files.writeString(
                directory.resolve("system.yaml"),
                "ports: {client: 1, peer: 2}\nstart: sh ${name} ${peers}\nclient: sh\nworkload: lin-kv\ntimeout: "
                        + text);

        assertThat(Duration.ofMillis(millis))
                .isEqualTo(FlagDuration.parse(text))
                .isEqualTo(Durations.parse(text))
                .isEqualTo(Quantities.duration(text))
                .isEqualTo(NodeFlags.meanLatency(text))
                .isEqualTo(SystemFile.read(system).timeout())
                .isEqualTo(FaultSchedule.parse(text + " kill S1")
                        .faults()
                        .getFirst()
                        .at());
    }

    @Test
    void aLatencyWithoutAUnitIsInMilliseconds() {
        assertThat(NodeFlags.meanLatency("100")).isEqualTo(Duration.ofMillis(100));
    }

    @ParameterizedTest
    @CsvSource({"2k, 2048", "512m, 536870912", "4G, 4294967296", "1.5g, 1610612736", "512MiB, 536870912", "2MB, 2000000"
    })
    void aSizeHasTheUnitsOfTheJvmOrOfKvctl(String text, long bytes) {
        assertThat(Quantities.bytes(text)).isEqualTo(bytes);
    }

    @Test
    void aSizeNeedsAUnit() {
        assertThatThrownBy(() -> Quantities.bytes("512")).hasMessageContaining("such as 512m");
    }
}
