package io.raftkv.interleaving;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads the list of classes that several threads use. The file describes its format. */
final class SharedClasses {

    static final Path FILE = Path.of("src/test/resources/shared-classes.txt");
    static final String PREFIX = "io.raftkv.";

    private SharedClasses() {}

    /** The exempt fields, by the full name of their top-level class. */
    static Map<String, List<String>> listed() {
        try (var lines = Files.lines(FILE)) {
            return lines.filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> List.of(line.split(" ", -1)))
                    .collect(Collectors.toMap(
                            words -> PREFIX + words.getFirst(), words -> words.subList(1, words.size())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String outerOf(String className) {
        int nested = className.indexOf('$');
        return (nested < 0 ? className : className.substring(0, nested)).replace('/', '.');
    }
}
