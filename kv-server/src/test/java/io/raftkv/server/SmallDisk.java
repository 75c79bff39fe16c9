package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A tmpfs. All sizes are in MiB. */
public record SmallDisk(Path directory) implements AutoCloseable {
    private static final long MIB = 1 << 20;

    /** Skips the test unless it runs as root on Linux. */
    public static SmallDisk mount(Path directory, long size) {
        boolean isMounted = System.getProperty("user.name").equals("root")
                && run("mount", "-t", "tmpfs", "-o", "size=" + size * MIB, "raft-kv-test", directory.toString());
        assumeTrue(isMounted, "a small disk takes root on Linux");
        return new SmallDisk(directory);
    }

    public void resize(long size) {
        assertThat(run("mount", "-o", "remount,size=" + size * MIB, directory.toString()))
                .isTrue();
    }

    /** As if other programs had taken the rest. */
    public void leave(long free) {
        resize(used() + free);
    }

    public long free() {
        return directory.toFile().getUsableSpace() / MIB;
    }

    public long used() {
        return directory.toFile().getTotalSpace() / MIB - free();
    }

    public long leastFreeDuring(Runnable action) {
        var running = CompletableFuture.runAsync(action);
        long least = free();
        while (!running.isDone()) {
            least = Math.min(least, free());
        }
        running.join();
        return least;
    }

    /** Lazily, because a process of the test may still be ending. */
    @Override
    public void close() {
        assertThat(run("umount", "--lazy", directory.toString())).isTrue();
    }

    private static boolean run(String... command) {
        try {
            var process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
