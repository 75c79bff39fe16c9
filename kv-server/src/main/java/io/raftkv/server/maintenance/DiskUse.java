package io.raftkv.server.maintenance;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.server.state.MvccStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Metrics of this member's disk use and free space. The file system is asked each time, because metrics are read only
 * every few seconds. A value that cannot be read is NaN. Safe for use by any thread.
 */
public record DiskUse(Path dataDir) {

    private static final Logger LOG = LoggerFactory.getLogger(DiskUse.class);

    /**
     * Registers the gauges.
     *
     * @param store whose size is measured
     * @param quotaBytes the size at which puts are refused; 0 or negative for none
     */
    public void register(MeterRegistry registry, MvccStore store, long quotaBytes) {
        gauge(registry, "raftkv.disk.free", "Free space on the disk of the data directory", this::freeBytes);
        gauge(registry, "raftkv.disk.size", "Size of the disk of the data directory", this::diskBytes);
        gauge(registry, "raftkv.log", "Size of the log's files, including preallocated space", this::logBytes);
        gauge(registry, "raftkv.db", "Size of the store, as shown by endpoint status", store::sizeInBytes);
        gauge(registry, "raftkv.db.in.use", "The part of the store's size that is in use", store::liveSizeInBytes);
        gauge(
                registry,
                "raftkv.migration.needed",
                "Space for which the store's migration waits; otherwise 0",
                store.migration()::neededBytes);
        if (quotaBytes > 0) {
            gauge(registry, "raftkv.quota", "Size of the store at which puts are refused", () -> quotaBytes);
        }
        gauge(
                registry,
                "etcd.server.quota.backend",
                "Size that the store can reach: the quota, or without one its size and the free space of the disk",
                () -> quotaBytes > 0 ? quotaBytes : store.sizeInBytes() + freeBytes());
    }

    /** Registers the gauge for the logs and the store of the keyspaces besides the first. */
    public void registerKeyspaces(MeterRegistry registry) {
        gauge(
                registry,
                "raftkv.keyspaces.disk",
                "Size of the files of all keyspaces but the first",
                () -> treeBytes(dataDir.resolve("keyspaces").toFile()));
    }

    /** Files that are deleted meanwhile count as empty. */
    private static long treeBytes(File root) {
        var content = root.listFiles();
        return content == null
                ? root.length()
                : Arrays.stream(content).mapToLong(DiskUse::treeBytes).sum();
    }

    private static void gauge(MeterRegistry registry, String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value)
                .description(description)
                .baseUnit(BaseUnits.BYTES)
                .register(registry);
    }

    /** The log may be on another disk. */
    private File fullest() {
        File log = dataDir.resolve("raft").toFile();
        return log.exists() && log.getUsableSpace() < dataDir.toFile().getUsableSpace() ? log : dataDir.toFile();
    }

    private double freeBytes() {
        try {
            return NioDisk.usableBytes(fullest().toPath());
        } catch (IOException e) {
            LOG.debug("could not read the free space of the disk dataDir={}", dataDir, e);
            return Double.NaN;
        }
    }

    private double diskBytes() {
        long bytes = fullest().getTotalSpace();
        return bytes == 0 ? Double.NaN : bytes;
    }

    private double logBytes() {
        long bytes = 0;
        try (var files = Files.newDirectoryStream(dataDir.resolve("raft").resolve("log"))) {
            for (var file : files) {
                bytes += size(file);
            }
            return bytes;
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("could not read the size of the log dataDir={}", dataDir, e);
            return Double.NaN;
        }
    }

    private static long size(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException shortened) {
            return 0; // The log was shortened after the files were listed.
        }
    }
}
