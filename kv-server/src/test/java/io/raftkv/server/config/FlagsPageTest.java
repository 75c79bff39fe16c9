package io.raftkv.server.config;

import io.raftkv.server.CheckedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The manual's tables of accepted and of refused flags are made from the code. */
class FlagsPageTest {

    @Test
    void pageHasEveryFlagWithItsDescriptionAndDefault() throws IOException {
        new CheckedTable(Path.of("docs/flags.md"), getClass())
                .assertIs(
                        "| flag | meaning | default |",
                        ServerFlags.ALL.values().stream().map(FlagsPageTest::row));
    }

    @Test
    void differencesListEveryFlagOfEtcdThatIsRefused() throws IOException {
        new CheckedTable(Path.of("docs/etcd-differences.md"), getClass())
                .assertIs(
                        "| flag | reason or alternative |",
                        IgnoredFlags.ALL.values().stream()
                                .filter(flag -> IgnoredFlags.HARMLESS.containsKey(flag.name()))
                                .map(FlagsPageTest::refusedRow));
    }

    private static String refusedRow(Flag flag) {
        String exceptions = IgnoredFlags.HARMLESS.get(flag.name()).stream()
                .sorted()
                .map(value -> ", unless it is `" + value + "`")
                .collect(Collectors.joining());
        String reason = flag.description().replaceAll("--[a-z-]+", "`$0`");
        return "| `%s`%s | %s |".formatted(flag.name().substring("--".length()), exceptions, reason);
    }

    private static String row(Flag flag) {
        String usage = flag.name() + (flag.placeholder().isEmpty() ? "" : "=" + flag.placeholder());
        String[] parts = flag.description()
                .replace("|", "\\|")
                .replaceAll("--[a-z-]+(=[\\w=]+)?|<name>\\.data", "`$0`")
                .split(" Default: ", 2);
        return "| `%s` | %s | %s |".formatted(usage, parts[0], parts.length > 1 ? parts[1] : "");
    }
}
