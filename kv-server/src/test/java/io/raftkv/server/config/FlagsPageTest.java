package io.raftkv.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The table in {@code docs/flags.md} is made from the help text. */
class FlagsPageTest {

    private static final String HEADER = "| flag | meaning | default |\n|---|---|---|\n";

    @Test
    void pageHasEveryFlagWithItsDescriptionAndDefault() throws IOException {
        String page = Files.readString(Path.of("docs/flags.md"));
        assertThat(page).contains(HEADER);
        String right = page.substring(0, page.indexOf(HEADER))
                + HEADER
                + ServerFlags.ALL.values().stream().map(FlagsPageTest::row).collect(Collectors.joining());
        Files.writeString(Path.of("target/flags.md"), right);
        assertThat(page).as("copy target/flags.md to docs/flags.md").isEqualTo(right);
    }

    private static String row(Flag flag) {
        String usage = flag.name() + (flag.placeholder().isEmpty() ? "" : "=" + flag.placeholder());
        String[] parts = flag.description()
                .replace("|", "\\|")
                .replaceAll("--[a-z-]+(=[\\w=]+)?|<name>\\.data", "`$0`")
                .split(" Default: ", 2);
        return "| `%s` | %s | %s |\n".formatted(usage, parts[0], parts.length > 1 ? parts[1] : "");
    }
}
