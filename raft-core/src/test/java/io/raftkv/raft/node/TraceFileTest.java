package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.node.status.ObservedCore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TraceFileTest {

    private static final long SECOND = 1_000_000_000;
    private static final String WHOLE_STATE = "\"before\":{},\"after\":{\"role\":\"PRE_CANDIDATE\",\"currentTerm\":";

    @TempDir
    private Path directory;

    @Test
    void nextFileBeginsWithTheStateOfTheNode() throws IOException {
        Path file = directory.resolve("trace");
        try (var trace = TraceFile.open(file, 5_000)) {
            var config = RaftConfig.of(1, Configuration.of(1L, 2L, 3L));
            var core = new ObservedCore(new Raft(config, PersistentState.EMPTY, new SplittableRandom(1), 0), trace, 0);
            for (int second = 10; second < 200; second += 10) {
                core.step(second * SECOND, new Input.Tick());
            }
        }

        List<String> earlier = Files.readAllLines(directory.resolve("trace.1"));
        List<String> lines = Files.readAllLines(file);
        assertThat(lines.getFirst()).contains(WHOLE_STATE);
        assertThat(lines).filteredOn(line -> line.contains(WHOLE_STATE)).hasSize(1);
        assertThat(earlier.getLast()).doesNotContain(WHOLE_STATE).endsWith("}}");
        assertThat(Files.size(directory.resolve("trace.1"))).isBetween(5_000L, 8_000L);
        assertThat(Files.list(directory)).hasSize(2);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no POSIX permissions")
    void otherUsersCannotReadATrace() throws IOException {
        Path file = directory.resolve("trace");

        TraceFile.open(file, 5_000).close();

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void stageThatAnotherThreadReportsNeverBeginsAFile() throws IOException {
        Path file = directory.resolve("trace");
        try (var trace = TraceFile.open(file, 1)) {
            var config = RaftConfig.of(1, Configuration.of(1L, 2L, 3L));
            var core = new ObservedCore(new Raft(config, PersistentState.EMPTY, new SplittableRandom(1), 0), trace, 0);
            trace.reached(StepObserver.Stage.FSYNCED, LogEntry.noOp(5, 2));
            core.step(10 * SECOND, new Input.Tick());
        }

        assertThat(Files.readAllLines(directory.resolve("trace.1")))
                .hasSize(3)
                .element(1)
                .asString()
                .contains("\"reached\":{\"index\":5,\"stage\":\"FSYNCED\",\"term\":2}");
        assertThat(Files.readAllLines(file)).singleElement().asString().contains(WHOLE_STATE);
    }

    @Test
    void fileOfAnEarlierNodeIsKept() throws IOException {
        Path file = Files.writeString(directory.resolve("trace"), "earlier");

        TraceFile.open(file, 1_000).close();

        assertThat(directory.resolve("trace.1")).hasContent("earlier");
        assertThat(file).isEmptyFile();
    }

    @Test
    void fileThatCannotBeWrittenIsRefused() {
        assertThatThrownBy(() -> TraceFile.open(directory.resolve("missing/trace"), 1_000))
                .isInstanceOf(IOException.class);
    }
}
