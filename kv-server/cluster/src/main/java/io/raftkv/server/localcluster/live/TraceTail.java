package io.raftkv.server.localcluster.live;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the trace file of one server, like {@code tail -F}: when the server begins another file under the same name, the
 * rest of the old one is read first. A file that exists at the start is from an earlier run, and is ignored. For use by
 * one thread.
 */
final class TraceTail implements AutoCloseable {

    private final Path file;
    private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    private final ByteArrayOutputStream unfinishedLine = new ByteArrayOutputStream();
    private @Nullable FileChannel channel;

    /** Identifies the file that is being read, or ignored. */
    private @Nullable Object key;

    TraceTail(Path file) throws IOException {
        this.file = file;
        this.key = currentKey();
    }

    /** Passes on the lines that were complete when this call began, and perhaps some later ones. */
    void read(Consumer<String> lines) throws IOException {
        Object current = currentKey();
        drain(lines);
        if (current != null && !Objects.equals(current, key)) {
            close();
            unfinishedLine.reset(); // the server was killed in the middle of it
            try {
                channel = FileChannel.open(file);
                key = current;
            } catch (NoSuchFileException betweenTwoFiles) {
                return;
            }
            drain(lines);
        }
    }

    private @Nullable Object currentKey() throws IOException {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException notYet) {
            return null;
        }
    }

    private void drain(Consumer<String> lines) throws IOException {
        if (channel == null) {
            return;
        }
        // Not until the end of the file, which a busy server keeps moving.
        long end = channel.size();
        while (channel.position() < end && channel.read(buffer.clear()) > 0) {
            int start = 0;
            for (int i = 0; i < buffer.position(); i++) {
                if (buffer.get(i) == '\n') {
                    unfinishedLine.write(buffer.array(), start, i - start);
                    lines.accept(unfinishedLine.toString(StandardCharsets.UTF_8));
                    unfinishedLine.reset();
                    start = i + 1;
                }
            }
            unfinishedLine.write(buffer.array(), start, buffer.position() - start);
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }
}
