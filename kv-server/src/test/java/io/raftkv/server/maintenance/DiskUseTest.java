package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUseTest {

    @TempDir
    Path directory;

    private final MvccStore store = new MvccStore(new MemoryStore());

    @Test
    void theBytesOfLogStoreAndFreeDiskAreGauges() throws Exception {
        Files.write(
                Files.createDirectories(directory.resolve("raft").resolve("log"))
                        .resolve("1"),
                new byte[77]);
        var registry = new SimpleMeterRegistry();

        new DiskUse(directory).register(registry, store, 99);

        assertThat(registry.get("raftkv.log").gauge().value()).isEqualTo(77);
        assertThat(registry.get("raftkv.db").gauge().value()).isEqualTo(store.sizeInBytes());
        assertThat(registry.get("raftkv.quota").gauge().value()).isEqualTo(99);
        assertThat(registry.get("raftkv.disk.free").gauge().value()).isPositive();
    }

    @Test
    void whatCannotBeMeasuredIsNoNumber() {
        var registry = new SimpleMeterRegistry();

        new DiskUse(directory.resolve("missing")).register(registry, store, 99);

        assertThat(registry.get("raftkv.disk.free").gauge().value()).isNaN();
        assertThat(registry.get("raftkv.log").gauge().value()).isNaN();
    }
}
