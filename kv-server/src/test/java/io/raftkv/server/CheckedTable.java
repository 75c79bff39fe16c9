package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The table that a page of the manual marks as checked by a test. */
public record CheckedTable(Path page, Class<?> test) {

    /** The text between the markers. */
    public String text() throws IOException {
        String all = Files.readString(page);
        assertThat(all).containsSubsequence(marker(), "<!-- end -->");
        int start = all.indexOf(marker()) + marker().length();
        return all.substring(start, all.indexOf("<!-- end -->", start));
    }

    /** Compares the table with these lines, and writes the correct page to {@code target}. */
    public void assertIs(String header, Stream<String> rows) throws IOException {
        String expected = Stream.concat(Stream.of(header, header.replaceAll("[^|]+", "---")), rows)
                .collect(Collectors.joining("\n", "\n\n", "\n\n"));
        Path corrected = Path.of("target").resolve(page.getFileName());
        Files.writeString(corrected, Files.readString(page).replace(marker() + text(), marker() + expected));
        assertThat(text()).as("copy %s to %s", corrected, page).isEqualTo(expected);
    }

    private String marker() {
        return "<!-- checked by " + test.getSimpleName() + " -->";
    }
}
