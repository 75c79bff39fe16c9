package io.raftkv.server.localcluster;

import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads new lines of a server's log file, starting at its current end. For use by one thread. */
final class LogTail {

    /** An unimportant line: of level info or debug, and not about leadership. */
    private static final Pattern ORDINARY = Pattern.compile("\\S+ (DEBUG|INFO ) (?!Leadership ).*");

    /** What a server says after the reason for its end. */
    private static final Pattern STOPPING = Pattern.compile("\\S+ INFO  \\S+ - (server )?stopp(ing|ed).*");

    /** Enough for the last line and a stack trace after it. */
    private static final int END_BYTES = 64 << 10;

    private final Path file;
    private final ByteArrayOutputStream unfinishedLine = new ByteArrayOutputStream();
    private long position;
    private String lastLine = "";

    LogTail(Path file) {
        this.file = file;
        this.position = length(file);
    }

    /** The {@link #lastLine} of a whole file. */
    static String lastLineOf(Path file) {
        var tail = new LogTail(file);
        tail.position = Math.max(0, tail.position - END_BYTES);
        var _ = tail.newLines();
        return tail.lastLine();
    }

    /** The lines completed since the last call. */
    List<String> newLines() {
        var lines = new ArrayList<String>();
        if (length(file) <= position) {
            return lines;
        }
        try (var input = new RandomAccessFile(file.toFile(), "r")) {
            input.seek(position);
            var bytes = new byte[(int) Math.min(input.length() - position, 1 << 20)];
            input.readFully(bytes);
            position += bytes.length;
            for (byte b : bytes) {
                if (b == '\n') {
                    lines.add(unfinishedLine.toString(StandardCharsets.UTF_8));
                    unfinishedLine.reset();
                } else {
                    unfinishedLine.write(b);
                }
            }
        } catch (IOException e) {
            lines.add("cannot read " + file + ": " + FileTrouble.reason(e));
        }
        lines.stream()
                .filter(line -> !isStackFrame(line) && !(STOPPING.matcher(line).matches() && isImportant(lastLine)))
                .forEach(line -> lastLine = line);
        return lines;
    }

    private static boolean isStackFrame(String line) {
        return line.isBlank() || Character.isWhitespace(line.charAt(0));
    }

    /** The last line returned by {@link #newLines}, ignoring stack traces and the stop after a problem; empty before the first one. */
    String lastLine() {
        return lastLine;
    }

    /**
     * Whether to show this line to a user who watches the cluster: problems, changes of the leader, and output without
     * log format.
     */
    static boolean isImportant(String line) {
        return !line.isBlank() && !ORDINARY.matcher(line).matches();
    }

    private static long length(Path file) {
        try {
            return Files.exists(file) ? Files.size(file) : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
