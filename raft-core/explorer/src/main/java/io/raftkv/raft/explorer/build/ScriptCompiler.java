package io.raftkv.raft.explorer.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.explorer.Page;
import io.raftkv.raft.mistake.ChangedClasses;
import io.raftkv.raft.mistake.Replacement;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.teavm.backend.javascript.JSModuleType;
import org.teavm.diagnostics.DefaultProblemTextConsumer;
import org.teavm.diagnostics.Problem;
import org.teavm.tooling.EmptyTeaVMToolLog;
import org.teavm.tooling.TeaVMTargetType;
import org.teavm.tooling.builder.BuildException;
import org.teavm.tooling.builder.BuildResult;
import org.teavm.tooling.builder.InProcessBuildStrategy;
import org.teavm.vm.TeaVMOptimizationLevel;

/** Compiles {@link Page}, and all that it uses, to JavaScript. What was compiled is kept until the sources change. */
final class ScriptCompiler {

    /** Thrown if the core uses something that TeaVM does not have. */
    static final class NotForBrowsers extends IOException {
        private static final long serialVersionUID = 1;

        NotForBrowsers(String problem) {
            super(problem);
        }
    }

    private final Path module;
    private final Path work;

    /** A compiler for the explorer's module, which is in this directory. It keeps its files in {@code target/script}. */
    ScriptCompiler(Path module) {
        this.module = module;
        this.work = module.resolve("target/script");
    }

    /**
     * Compiles the classes of this program's class path.
     *
     * @param changes of the sources
     * @return a script that adds what {@link Page} exports to the object {@code raftCores}
     */
    String compile(List<Replacement> changes) throws IOException {
        Path kept = work.resolve("kept.js");
        String firstLine = "// " + fingerprint(changes) + "\n";
        if (Files.exists(kept)) {
            String script = Files.readString(kept);
            if (script.startsWith(firstLine)) {
                return script.substring(firstLine.length());
            }
        }
        String script = compileNow(new ChangedClasses(module.resolve("../.."), changes).bytes());
        Files.writeString(kept, firstLine + script);
        return script;
    }

    /** Identifies the sources and settings of a script. */
    private String fingerprint(List<Replacement> changes) throws IOException {
        var digest = sha256();
        for (Path root : List.of(
                module.resolve("../../pom.xml"),
                module.resolve("pom.xml"),
                module.resolve("src/main/java"),
                module.resolve("../src/main/java/io/raftkv/raft/core"),
                module.resolve("../playback/src/main/java/io/raftkv/raft/playback/view"),
                module.resolve("../testkit/src/main/java/io/raftkv/raft/world"))) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    digest.update(Files.readAllBytes(file));
                }
            }
        }
        digest.update(changes.toString().getBytes(UTF_8));
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private String compileNow(Map<String, byte[]> changed) throws IOException {
        Path classes = Files.createTempDirectory(Files.createDirectories(work), "classes");
        for (var type : changed.entrySet()) {
            Path file = classes.resolve(type.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, type.getValue());
        }
        var build = new InProcessBuildStrategy();
        build.init();
        build.setClassPathEntries(Stream.concat(
                        Stream.of(classes.toString()),
                        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator)))
                .toList());
        build.setMainClass(Page.class.getName());
        build.setEntryPointName("main");
        build.setTargetType(TeaVMTargetType.JAVASCRIPT);
        build.setJsModuleType(JSModuleType.COMMON_JS);
        build.setTargetDirectory(work.toString());
        build.setTargetFileName("core.js");
        build.setOptimizationLevel(TeaVMOptimizationLevel.ADVANCED);
        build.setObfuscated(true);
        build.setMaxTopLevelNames(10_000);
        build.setAssertionsRemoved(true);
        build.setProperties(new Properties());
        build.setTransformers(new String[0]);
        build.setClassesToPreserve(new String[0]);
        build.setLog(new EmptyTeaVMToolLog());
        try {
            check(build.build());
        } catch (BuildException e) {
            throw new IOException("the core could not be compiled to JavaScript", e);
        }
        return """
                var raftCores = raftCores || {};
                raftCores[""] = (function () {
                    var module = {exports: {}}, exports = module.exports;
                %s
                    return module.exports;
                })();
                """.formatted(Files.readString(work.resolve("core.js")));
    }

    private static void check(BuildResult result) throws IOException {
        List<Problem> problems = result.getProblems().getSevereProblems();
        if (!problems.isEmpty()) {
            throw new NotForBrowsers(text(problems.getFirst()));
        }
    }

    private static String text(Problem problem) {
        var text = new DefaultProblemTextConsumer();
        problem.render(text);
        return text.getText()
                + (problem.getLocation() == null
                        ? ""
                        : " in " + problem.getLocation().getMethod());
    }
}
