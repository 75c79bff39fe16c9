package io.raftkv.jepsen.system;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.history.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies a description with the scripts that it runs. */
final class SystemExport {

    private static final long MAX_BYTES = 1 << 20;
    private static final Pattern PYTHON_IMPORT = Pattern.compile("(?m)^ *(?:from|import) (\\w+)");
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_./+-]+");
    private static final Pattern SCRIPT_OR_SETTINGS = Pattern.compile(".+\\.(sh|py|js|mjs|rb|pl|lua|sql|conf|cfg|cnf)");

    private final Path home;
    private final Set<Path> mentioned = new LinkedHashSet<>();
    private final Set<Path> copied = new LinkedHashSet<>();
    private final Set<String> omitted = new TreeSet<>();

    private SystemExport(Path home) {
        this.home = home;
    }

    /**
     * Copies the description, the files that its commands name, and the scripts, modules and settings that these use.
     * All keep their relative paths. Large files and private keys are only listed, in {@code not-copied.txt}.
     *
     * @return the path of the description within {@code target}
     */
    static Path copy(SystemDescription system, Path target) throws IOException {
        Path description = system.file().toAbsolutePath().normalize();
        var export = new SystemExport(system.directory());
        export.copied.add(description);
        for (String word : wordsOf(system)) {
            export.addNamed(word);
        }
        export.mentioned.removeAll(export.copied);
        export.mentioned.forEach(
                file -> export.omitted.add(export.home.relativize(file) + ": only mentioned in another file"));
        Path root = export.commonDirectory();
        for (Path file : export.copied) {
            Path copy = target.resolve(root.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
        Path copy = target.resolve(root.relativize(description));
        String text = TextFile.read(description);
        String portable = text.replaceAll("(?<![\\w./}-])" + Pattern.quote(system.directory() + "/"), "./");
        if (!portable.equals(text) && !Files.isSameFile(description, copy)) {
            Files.writeString(copy, portable);
        }
        Path list = target.resolve("not-copied.txt");
        Files.deleteIfExists(list);
        if (!export.omitted.isEmpty()) {
            Files.write(list, export.omitted);
        }
        return root.relativize(description);
    }

    /** The arguments of all commands and their parts, such as the file in {@code --config=FILE} or in the script of a shell. */
    private static List<String> wordsOf(SystemDescription system) {
        return Stream.of(
                        system.allCommands().flatMap(SystemDescription.Commands::processes),
                        system.allCommands().flatMap(commands -> Stream.of(commands.setup(), commands.stop())),
                        system.customFaults().values().stream().flatMap(fault -> Stream.of(fault.begin(), fault.end())),
                        Stream.of(system.bootstrap(), system.client(), system.version()),
                        Stream.of(system.ready(), system.leader())
                                .filter(Objects::nonNull)
                                .map(SystemDescription.Probe::command))
                .flatMap(commands -> commands)
                .flatMap(List::stream)
                .flatMap(word -> Stream.concat(Stream.of(word), partsOf(word.replaceAll("\\$\\{[^}]*}\\S*", ""))))
                .distinct()
                .toList();
    }

    private static Stream<String> partsOf(String text) {
        return WORD.matcher(text).results().map(found -> found.group());
    }

    private void addNamed(String word) throws IOException {
        Path file = home.resolve(word).normalize();
        if (word.startsWith("/") && !file.startsWith(home) && Files.isRegularFile(file)) {
            omitted.add(word + ": outside the directory of the description");
        } else {
            add(file);
        }
    }

    private void add(Path file) throws IOException {
        if (copied.contains(file) || !Files.isRegularFile(file)) {
            return;
        }
        if (Files.size(file) > MAX_BYTES || !Files.isReadable(file)) {
            omitted.add(home.relativize(file) + ": larger than 1 MiB, or not readable");
            return;
        }
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        if (text.contains("PRIVATE KEY-----")) {
            omitted.add(home.relativize(file) + ": has a private key");
            return;
        }
        copied.add(file);
        String extension = file.getFileName().toString().replaceFirst("^[^.]*", "");
        for (String word : partsOf(text).distinct().toList()) {
            // A path in a script may follow a variable, and be relative to the script or to the working directory.
            for (String tail : List.of(word, word.replaceFirst("^[^/]*/+", ""), word.replaceFirst(".*/", ""))) {
                if (!tail.startsWith("/")) {
                    addMentioned(file.resolveSibling(tail).normalize());
                    addMentioned(home.resolve(tail).normalize());
                }
            }
            if (!extension.isEmpty()) {
                add(file.resolveSibling(word.replaceFirst(".*/", "") + extension));
            }
        }
        for (var found : PYTHON_IMPORT
                .matcher(extension.equals(".py") ? text : "")
                .results()
                .toList()) {
            addPackage(file.resolveSibling(found.group(1)));
        }
    }

    private void addPackage(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (var files = Files.walk(directory)) {
                for (Path module :
                        files.filter(each -> each.toString().endsWith(".py")).toList()) {
                    add(module);
                }
            }
        }
    }

    /** Other files may be data or secrets, so the user must decide whether to send them. */
    private void addMentioned(Path file) throws IOException {
        if (SCRIPT_OR_SETTINGS.matcher(file.toString()).matches()) {
            add(file);
        } else if (Files.isRegularFile(file)) {
            mentioned.add(file);
        }
    }

    private Path commonDirectory() {
        Path root = home;
        for (Path file : copied) {
            while (!file.startsWith(root)) {
                root = requireNonNull(root.getParent());
            }
        }
        return root;
    }
}
