package io.raftkv.jepsen.system.internal;

import io.raftkv.common.UnicodeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files and values that must stay out of a report, which is sent to maintainers and uploaded by CI. Servers and clients
 * often print their settings, so the values are hidden in their output. Immutable.
 */
final class Secrets {
    static final String HIDDEN = "REDACTED";

    /** A shorter value would also hide unrelated words and numbers. */
    private static final int MIN_LENGTH = 6;

    private static final Pattern VARIABLE =
            Pattern.compile("(?i)passw|passphrase|secret|credential|(token|key|pass|_pwd|_pw)$");
    private static final Pattern FILE =
            Pattern.compile("(?i).*(passw|secret|credential).*|(.*[._-])?tokens?(\\.(txt|json))?"
                    + "|\\.env.*|\\.(netrc|pgpass|npmrc)|.*\\.(env|key|p12|pfx|jks|keystore)");
    private static final Pattern SCRIPT = Pattern.compile(".+\\.(py|js|mjs|rb|pl|lua|sql|java|go)");
    private static final Pattern PASSWORD_IN_URL = Pattern.compile("(://[^\\s:/@]*:)[^\\s/@]+@");
    private static final Pattern SETTING = Pattern.compile("[\\w.\"' -]+[=:] *(.+)");

    /** The longest first, because one may contain another. */
    private final List<String> values;

    private Secrets(Stream<String> values) {
        this.values = values.filter(value -> value.length() >= MIN_LENGTH)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /**
     * The values in these files, and those of the variables whose names suggest a secret.
     *
     * @param files for which {@link #areIn} is true
     */
    static Secrets of(Collection<Path> files, List<Map.Entry<String, String>> variables) {
        var values = Stream.<String>builder();
        variables.stream()
                .filter(variable -> VARIABLE.matcher(variable.getKey()).find())
                .flatMap(variable -> variable.getValue().lines().map(String::strip))
                .forEach(values);
        for (Path file : files) {
            if (!SCRIPT.matcher(file.toString()).matches()) {
                linesOf(file)
                        .map(String::strip)
                        .flatMap(line -> Stream.of(line, valueOf(line), valueOf(line.replaceFirst("\\s+#.*", ""))))
                        .forEach(values);
            }
        }
        return new Secrets(values.build());
    }

    /** None for a file that cannot be read, because the commands run as the same user. Files in /proc have no size, and may block. */
    private static Stream<String> linesOf(Path file) {
        try {
            byte[] bytes = Files.size(file) == 0 ? new byte[0] : Files.readAllBytes(file);
            return new String(bytes, StandardCharsets.UTF_8).lines().map(UnicodeText::withoutMark);
        } catch (IOException unreadable) {
            return Stream.empty();
        }
    }

    private static String valueOf(String line) {
        var setting = SETTING.matcher(line);
        return setting.matches() ? setting.group(1).replaceAll("^[\"']|[\"'],?$", "") : line;
    }

    /** Whether a file has the name of a secret, or not every user of this machine may read it. */
    static boolean areIn(Path file) throws IOException {
        var permissions = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return FILE.matcher(file.getFileName().toString()).matches()
                || (permissions != null
                        && !permissions.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ));
    }

    /** A description with {@link #HIDDEN} where it sets one of these variables to a secret. The same word may mean something else elsewhere. */
    static String hideSettings(String description, Map<String, String> variables) {
        String rest = description;
        for (var variable : variables.entrySet()) {
            if (VARIABLE.matcher(variable.getKey()).find()
                    && !variable.getValue().isEmpty()
                    && !variable.getValue().contains("${")) {
                String name = Pattern.quote(variable.getKey());
                rest = rest.replaceAll(
                        "(" + name + "[\"']?\\s*:\\s*[\"']?)" + Pattern.quote(variable.getValue()), "$1" + HIDDEN);
            }
        }
        return rest;
    }

    /** The text with {@link #HIDDEN} in place of each value, and of each password in a URL. */
    String hide(String text) {
        String rest = text.contains("://") ? PASSWORD_IN_URL.matcher(text).replaceAll("$1" + HIDDEN + "@") : text;
        for (String value : values) {
            rest = rest.replace(value, HIDDEN);
        }
        return rest;
    }
}
