package io.raftkv.jepsen.lesson;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Lines of this module's own source, which its jar contains for the lessons.
 *
 * @param file name of the file
 * @param firstLine number of the first line in that file, from 1
 * @param lines the lines, without common indentation
 */
public record Excerpt(String file, int firstLine, List<String> lines) {

    /** Marks the wrong line of an injected bug. Readers do not see it. */
    private static final String MARK = " // the mistake";

    /** The whole source of a class in this package or below it. */
    public static Excerpt of(Class<?> type) {
        String file = type.getSimpleName() + ".java";
        try (var source = type.getResourceAsStream(file)) {
            if (source == null) {
                throw new IllegalStateException(file + " is not in the jar; build jepsen-lite again");
            }
            return new Excerpt(
                    file, 1, new String(source.readAllBytes(), UTF_8).lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The method around the line with an injected bug, without its Javadoc. */
    static Excerpt aroundBug(Class<?> type) {
        List<String> all = of(type).lines();
        int bug = markedLine(all);
        int begin = bug;
        while (!all.get(begin).matches("    [^ }@*/].*")) {
            begin--;
        }
        int end = bug;
        while (!all.get(end).equals("    }")) {
            end++;
        }
        List<String> lines = all.subList(begin, end + 1).stream()
                .map(line -> line.replaceFirst("^    ", ""))
                .toList();
        return new Excerpt(type.getSimpleName() + ".java", begin + 1, lines);
    }

    /** The place of the line with the injected bug. */
    int bug() {
        return markedLine(lines);
    }

    private static int markedLine(List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).endsWith(MARK)) {
                return i;
            }
        }
        throw new IllegalArgumentException("no line ends with '" + MARK + "'");
    }

    /** The same without the mark. */
    Excerpt unmarked() {
        return new Excerpt(
                file,
                firstLine,
                lines.stream().map(line -> line.replace(MARK, "")).toList());
    }
}
