package io.raftkv.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.sim.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskFilesTest {
    @Test
    void durableCopySurvivesAPowerLoss() throws IOException {
        byte[] content = new byte[100_000];
        Arrays.fill(content, (byte) 1);
        for (int seed = 0; seed < 20; seed++) {
            var disk = new SimulatedDisk("disk", new SplittableRandom(seed));
            DiskFiles.write(new ByteArrayInputStream(content), content.length, disk, "original");
            DiskFiles.copyDurably(disk, "original", disk, "copy", false);
            disk.forceDirectory("");

            disk.losePower();

            assertThat(DiskFiles.read(disk, "copy")).hasBinaryContent(content);
        }
    }

    @Test
    void neitherAnUnusedDirectoryNorTheProbeForLinksStays(@TempDir Path top) throws IOException {
        Files.createFile(Files.createDirectories(top.resolve("unused/below")).resolve("file"));

        DiskFiles.deleteUnused(top.resolve("unused"));
        var _ = DiskFiles.hasLinks(top);

        assertThat(top).isEmptyDirectory();
    }
}
