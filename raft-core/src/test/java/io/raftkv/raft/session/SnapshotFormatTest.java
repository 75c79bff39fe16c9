package io.raftkv.raft.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.storage.NioDisk;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFormatTest {
    @TempDir
    Path directory;

    @Test
    void serverWithoutSessionsRefusesASnapshotThatHasThem() {
        var disk = NioDisk.open(directory);
        var machine = new InMemoryStateMachine<>(disk, new ClientSessions(new Sum()));
        machine.apply(List.of(command(
                1,
                new SessionFormat.Request(SessionFormat.Kind.REGISTER, 0, 1, 0, 0, ByteBuffer.allocate(0)).encode())));
        machine.persist();

        assertThatThrownBy(() -> new InMemoryStateMachine<>(disk, new Sum()))
                .hasMessageContaining("wrap its state in ClientSessions");
        assertThat(new InMemoryStateMachine<>(disk, new ClientSessions(new Sum())).appliedIndex())
                .isEqualTo(1);
    }

    @Test
    void laterFormatOfSessionsIsRefused() {
        byte[] later = ByteBuffer.allocate(32).putLong(SessionFormat.MAGIC + 1).array();

        assertThatThrownBy(
                        () -> new ClientSessions(new Sum()).load(new DataInputStream(new ByteArrayInputStream(later))))
                .hasMessageContaining("upgrade it");
    }

    @Test
    void checksumForAnIndexDoesNotDependOnTheBatches() {
        var commands = LongStream.of(2, 4, 5)
                .mapToObj(index -> command(index, ByteBuffer.allocate(8).putLong(0, index)))
                .toList();
        var batching = new InMemoryStateMachine<>(NioDisk.open(directory.resolve("a")), new Sum());
        var other = new InMemoryStateMachine<>(NioDisk.open(directory.resolve("b")), new Sum());
        var wanted = batching.checksum(3);

        batching.apply(commands);
        other.apply(commands.subList(0, 2));

        assertThat(wanted).isCompletedWithValue(other.checksum(0).join());
        assertThat(batching.checksum(0).join().value())
                .isNotEqualTo(wanted.join().value());
    }

    private static LogEntry command(long index, ByteBuffer payload) {
        return new LogEntry(index, 1, EntryType.COMMAND, 0, 0, payload);
    }
}
