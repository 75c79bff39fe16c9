package io.raftkv.jepsen.system.internal;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.history.TextFile;
import io.raftkv.jepsen.process.HarnessException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies a description with the scripts that it runs. */
final class SystemExport {

    private static final long MAX_BYTES = 1 << 20;
    private static final Pattern PYTHON_IMPORT = Pattern.compile("(?m)^ *(?:from|import) (\\w+)");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{ *env\\.([^} ]+) *}");
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_./+-]+");
    private static final Pattern SCRIPT_OR_SETTINGS = Pattern.compile(".+\\.(sh|py|js|mjs|rb|pl|lua|sql|conf|cfg|cnf)");

    private final Path home;
    private final Set<Path> mentioned = new LinkedHashSet<>();
    private final Set<Path> copied = new LinkedHashSet<>();
    private final Set<String> omitted = new TreeSet<>();
    private final Set<Path> withSecrets = new LinkedHashSet<>();

    /** Finds the files that a description uses. */
    private SystemExport(SystemDescription system) throws IOException {
        this.home = system.directory();
        Path description = system.file().toAbsolutePath().normalize();
        if (Secrets.areIn(description)) {
            omitAsSecret(description);
        } else {
            copied.add(description);
        }
        for (String word : wordsOf(system)) {
            addNamed(word);
        }
        mentioned.removeAll(copied);
        mentioned.forEach(file -> omitted.add(home.relativize(file) + ": only mentioned in another file"));
    }

    /** The secrets that the commands of a description can read from its files and from the tester's environment. */
    static Secrets secretsOf(SystemDescription system) {
        try {
            var files = new SystemExport(system).withSecrets;
            files.remove(system.file()
                    .toAbsolutePath()
                    .normalize()); // its values are the names of ports, workloads and so on
            var variables = new ArrayList<>(System.getenv().entrySet());
            system.environment().forEach((name, value) -> variables.add(Map.entry(name, withVariables(value))));
            return Secrets.of(files, variables);
        } catch (IOException e) {
            throw new HarnessException("cannot read the files that " + system.file() + " uses: " + e, e);
        }
    }

    private static String withVariables(String text) {
        return VARIABLE.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(System.getenv().getOrDefault(found.group(1), "")));
    }

    /**
     * Copies the description, the files that its commands name, and the scripts, modules and settings that these use.
     * All keep their relative paths. Large files and those with {@link Secrets} are only listed, in {@code not-copied.txt}.
     *
     * @return the path of the description within {@code target}
     */
    static Path copy(SystemDescription system, Path target) throws IOException {
        Path description = system.file().toAbsolutePath().normalize();
        var export = new SystemExport(system);
        Files.createDirectories(target);
        Path root = export.commonDirectory();
        for (Path file : export.copied) {
            Path copy = target.resolve(root.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
        Path copy = target.resolve(root.relativize(description));
        String text = TextFile.read(description);
        String portable = text.replaceAll("(?<![\\w./}-])" + Pattern.quote(system.directory() + "/"), "./");
        portable = Secrets.hideSettings(portable, system.environment());
        if (export.copied.contains(description) && !portable.equals(text) && !Files.isSameFile(description, copy)) {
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
            if (isSmall(file) && Secrets.areIn(file)) {
                withSecrets.add(file);
            }
        } else {
            add(file);
        }
    }

    private void add(Path file) throws IOException {
        if (copied.contains(file) || withSecrets.contains(file) || !Files.isRegularFile(file)) {
            return;
        }
        if (!isSmall(file) || !Files.isReadable(file)) {
            omitted.add(home.relativize(file) + ": larger than 1 MiB, or not readable");
            return;
        }
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        if (text.contains("PRIVATE KEY-----") || Secrets.areIn(file) || isInPrivateDirectory(file)) {
            omitAsSecret(file);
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

    /** Only directories below that of the description count, because the user has chosen to share that one. */
    private boolean isInPrivateDirectory(Path file) throws IOException {
        Path parent = file.getParent();
        return parent != null
                && parent.startsWith(home)
                && !parent.equals(home)
                && (Secrets.areIn(parent) || isInPrivateDirectory(parent));
    }

    private static boolean isSmall(Path file) throws IOException {
        return Files.size(file) <= MAX_BYTES;
    }

    private void omitAsSecret(Path file) {
        withSecrets.add(file);
        omitted.add(
                home.relativize(file) + ": may be secret, because of its name, its permissions or a private key in it");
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
        if (SCRIPT_OR_SETTINGS.matcher(file.toString()).matches()
                || (Files.isRegularFile(file) && Secrets.areIn(file))) {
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
