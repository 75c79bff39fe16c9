package io.raftkv.raft.exercise.course;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Raft;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The files from which a student's project is made. Most are read from the installation, which the system property {@code raftkv.home} names, so there is one source. */
public final class Template {

    /** Where a project has the sources that the judge reads. */
    static final String MAIN = "src/main/java/";

    /** Where a project has the core. */
    static final String CORE = MAIN + "io/raftkv/raft/core/";

    /** The one source outside of the core, because sessions belong to the state machine. */
    static final String SESSIONS = MAIN + "io/raftkv/raft/scenario/session/Sessions.java";

    /** Where a project has the rules' tests. */
    static final String TESTS = "src/test/java/io/raftkv/raft/core/";

    private static final String RESOURCES = "io/raftkv/raft/exercise/";

    // The files are named one by one, so that a missing one is an error and not a milder judge.

    /** The rules' tests in the test kit, and what they share. */
    private static final List<String> RULES = List.of("""
            AppliedRules Cluster DiskFaultsTest EfficiencyTest ElectionTest FlowControlTest ForwardingTest
            JointConsensusTest LargeNumbersTest LeadershipTransferTest LeaseReadTest LogTest ManyTermsTest
            MembershipTest PaperElectionTest PriorityTest ReadIndexTest Referee RefereedCluster ReplicationTest
            ResponsesTest RestartTest Safety SnapshotTest Solo TermTest""".split("\\s"));

    /** The model of a cluster, on which those tests run. */
    private static final List<String> WORLD = List.of("""
            Action Checks DeltaDebugging Figure3 GuaranteeBroken ModelDisk ModelServer Move RandomActions Reads Run
            Script ScriptedRun Shortening Step World package-info""".split("\\s"));

    /** Not read by the class's initializer, which would wrap the error about a missing file. */
    private static @Nullable SortedMap<String, String> project;

    private Template() {}

    /**
     * The texts by their paths in a project.
     *
     * @throws Unusable if the installation lacks one
     */
    static synchronized SortedMap<String, String> files() {
        if (project == null) {
            project = Collections.unmodifiableSortedMap(read());
        }
        return project;
    }

    /** The sources of the rules' tests and of what they share, by the simple names of their classes. */
    public static SortedMap<String, String> testSources() {
        return sourcesIn(TESTS);
    }

    /** The sources of the rules' tests, by the simple names of their classes. */
    public static SortedMap<String, String> tests() {
        var tests = testSources();
        tests.keySet().removeIf(type -> !type.endsWith("Test"));
        return tests;
    }

    /** The path in a project of the source with this simple name. */
    static String pathOf(String type) {
        return SESSIONS.endsWith("/" + type + ".java") ? SESSIONS : CORE + type + ".java";
    }

    static SortedMap<String, String> sourcesIn(String directory) {
        var sources = new TreeMap<String, String>();
        files().forEach((path, text) -> {
            if (path.startsWith(directory)) {
                sources.put(path.substring(path.lastIndexOf('/') + 1, path.length() - ".java".length()), text);
            }
        });
        return sources;
    }

    static String task(String name) {
        return resource("tasks/" + name + ".md");
    }

    /**
     * A text for the exercises.
     *
     * @throws Unusable if the installation lacks it
     */
    public static String resource(String name) {
        String file = name.substring(name.lastIndexOf('/') + 1);
        return switch (name) {
            case "raft/README.md" -> installed("raft-core/exercises/" + name);
            case "raft/Node.java", "raft/Json.java", "raft/solution/Raft.java" ->
                installed("jepsen-lite/examples/java/" + file);
            case "raft/node.go", "raft/go.mod" -> installed("jepsen-lite/examples/go/" + file);
            default -> name.startsWith("book/") ? installed("raft-core/docs/" + name) : own(name);
        };
    }

    /** The jar or the directory from which a class was loaded. */
    public static Path buildOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot find the build of " + type, e);
        }
    }

    private static String installed(String name) {
        Path file = Path.of(System.getProperty("raftkv.home", ""), name);
        if (!Files.isRegularFile(file)) {
            throw new Unusable(file.toAbsolutePath() + " is missing; restore it, or install raft-kv again");
        }
        return text(file);
    }

    private static String own(String name) {
        try (InputStream in = Template.class.getResourceAsStream("/" + RESOURCES + name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8).replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SortedMap<String, String> read() {
        var files = new TreeMap<String, String>();
        files.put("pom.xml", own("project/pom.xml"));
        for (String path : List.of(SESSIONS, TESTS + "SessionsTest.java")) {
            files.put(path, installed("raft-core/course/" + path));
        }
        for (String type : RULES) {
            files.put(TESTS + type + ".java", installed("raft-core/testkit/" + TESTS + type + ".java"));
        }
        for (String type : WORLD) {
            String source = "io/raftkv/raft/world/" + type + ".java";
            files.put("src/test/java/" + source, installed("raft-core/testkit/" + MAIN + source));
        }
        // The judge compares a student's core with the project's classes, and only their jar is sure to have their
        // sources.
        Path build = buildOf(Raft.class);
        try (var jar = Files.isDirectory(build) ? null : FileSystems.newFileSystem(build);
                var core = Files.list(
                        (jar == null ? build : jar.getPath("/")).resolve("META-INF/sources/io/raftkv/raft/core"))) {
            core.forEach(file -> files.put(CORE + file.getFileName(), text(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    private static String text(Path file) {
        try {
            return Files.readString(file).replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
