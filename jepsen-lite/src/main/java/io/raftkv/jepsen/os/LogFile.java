package io.raftkv.jepsen.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the output of a process for an error message. */
public final class LogFile {

    private LogFile() {}

    public static String lastLine(Path log) {
        return linesOf(log).getLast();
    }

    /** The lines that are not blank, or else one word for the reason. */
    public static List<String> linesOf(Path log) {
        try {
            var lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            return lines.isEmpty() ? List.of("nothing") : lines;
        } catch (IOException unreadable) {
            return List.of("unknown");
        }
    }
}
