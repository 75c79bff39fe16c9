package io.raftkv.raft.exercise.stage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.raft.exercise.course.Language;
import io.raftkv.raft.exercise.course.Template;
import io.raftkv.raft.exercise.course.Unusable;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** A student's program, built in a temporary directory from a copy of its sources. */
public final class Program implements AutoCloseable {

    /** Offers ticks, makes Python visit a set in the same order each time, and keeps five idle Go runtimes from spinning. */
    public static final Map<String, String> ENVIRONMENT = Map.of(
            "JEPSEN_LITE_TICKS",
            "1",
            "PYTHONHASHSEED",
            "0",
            "PYTHONUTF8",
            "1",
            "PYTHONDONTWRITEBYTECODE",
            "1",
            "GOMAXPROCS",
            "1");

    private static final Pattern COMMENT = Pattern.compile("(?m)(#|//|^[ \t]*/?\\*).*");
    private static final int BUILD_MINUTES = 10;
    private static final boolean IS_WINDOWS = File.separatorChar == '\\';
    private static final String PYTHON = IS_WINDOWS ? "python" : "python3";

    private final Language language;
    private final TempDirectory temp;
    private final Path directory;
    private final List<String> errors;
    private final Map<String, String> ownSources;

    /** @throws Unusable if the language's tools are missing */
    public Program(Language language, Map<String, String> sources) throws IOException {
        this.language = language;
        ownSources = new TreeMap<>(sources);
        language.library().forEach(ownSources::remove);
        temp = TempDirectory.open("raft-program-");
        directory = temp.path();
        for (var source : sources.entrySet()) {
            Files.writeString(directory.resolve(source.getKey()), source.getValue());
        }
        String output = switch (language) {
            case JAVA -> compileJava(sources.keySet());
            case GO -> {
                Files.writeString(
                        directory.resolve("go.mod"), sources.getOrDefault("go.mod", Template.resource("raft/go.mod")));
                yield run("go", "build", "-trimpath", "-buildvcs=false", "-o", "raft.exe");
            }
            case PYTHON -> run(PYTHON, "-I", "-m", "compileall", "-q", ".");
        };
        errors = output.lines().map(this::withoutDirectory).toList();
    }

    /** What the compiler has printed if it failed; otherwise empty. */
    public List<String> errors() {
        return errors;
    }

    /** The texts of the files that the student has written, by their names. */
    public Map<String, String> ownSources() {
        return ownSources;
    }

    /** A sentence for the first line of each file that seems to use real time or threads. Only the runs decide the verdict. */
    public List<String> warnings() {
        var warnings = new ArrayList<String>();
        ownSources.forEach((file, text) -> {
            String code = COMMENT.matcher(text).replaceAll("");
            Matcher use = language.realTime().matcher(code);
            if (use.find()) {
                long line = (code.substring(0, use.start()) + ".").lines().count();
                warnings.add(file + ":" + line + " uses " + use.group().strip()
                        + ", but time is simulated: a thread, timer or clock of"
                        + " your own does not work. Use the node's timers and its time.");
            }
        });
        return warnings;
    }

    /** A line of a compiler or a stack trace, with the names that the files have in the student's folder. */
    public String withoutDirectory(String line) {
        return line.replace(directory + File.separator, "");
    }

    private String compileJava(Set<String> files) throws IOException {
        var compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new Unusable("this Java has no compiler; install a JDK 25 or later");
        }
        String classes = Files.createDirectory(directory.resolve("classes")).toString();
        var output = new StringWriter();
        try (var manager = compiler.getStandardFileManager(null, Locale.ROOT, UTF_8)) {
            var units = manager.getJavaFileObjectsFromPaths(
                    files.stream().map(directory::resolve).toList());
            var options = List.of("-g", "-proc:none", "-XDstringConcat=inline", "-cp", classes, "-d", classes);
            return compiler.getTask(output, manager, null, options, null, units).call() ? "" : output + "\n";
        }
    }

    private String run(String... command) throws IOException {
        Path output = directory.resolve("build.log");
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException missing) {
            throw new Unusable("cannot run " + command[0] + "; install it, and put it on the PATH");
        }
        temp.atEnd(process::destroyForcibly);
        process.onExit()
                .completeOnTimeout(process, BUILD_MINUTES, TimeUnit.MINUTES)
                .join();
        return process.isAlive()
                ? command[0] + " did not finish in " + BUILD_MINUTES + " minutes"
                : process.exitValue() == 0 ? "" : new String(Files.readAllBytes(output), UTF_8) + "\n";
    }

    /** Starts one server. */
    public List<String> command() {
        return switch (language) {
            case JAVA -> java(directory.resolve("classes").toString());
            case GO -> List.of(directory.resolve("raft.exe").toString());
            case PYTHON ->
                List.of(PYTHON, directory.resolve(language.mainFile()).toString());
        };
    }

    private static List<String> java(String classPath) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:+DisplayVMOutputToStderr",
                "-Xmx128m",
                "-ea",
                "-cp",
                classPath,
                "Node");
    }

    /** Starts a server that reports the lines that run. The libraries for Go and Python can do that by themselves. */
    List<String> tracingCommand() throws IOException {
        if (language != Language.JAVA) {
            return command();
        }
        Path traced = Files.createDirectories(directory.resolve("traced"));
        try (var files = Files.newDirectoryStream(directory.resolve("classes"), "*.class")) {
            for (Path file : files) {
                Files.write(traced.resolve(file.getFileName()), withProbes(Files.readAllBytes(file)));
            }
        }
        return java(traced + File.pathSeparator + directory.resolve("classes"));
    }

    private byte[] withProbes(byte[] bytes) {
        var type = new ClassNode();
        try {
            new ClassReader(bytes).accept(type, 0);
        } catch (IllegalArgumentException ofNewerJava) {
            return bytes; // the page then shows the run without source lines
        }
        for (MethodNode method : language.library().contains(type.sourceFile) ? List.<MethodNode>of() : type.methods) {
            int line = 0;
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction instanceof LineNumberNode number) {
                    line = number.line;
                } else if (line > 0 && instruction.getOpcode() >= 0 && instruction.getOpcode() != Opcodes.NEW) {
                    // A stack frame can name the label directly before a NEW, so nothing may come between them.
                    method.instructions.insertBefore(instruction, new LdcInsnNode(type.sourceFile + ":" + line));
                    method.instructions.insertBefore(
                            instruction,
                            new MethodInsnNode(Opcodes.INVOKESTATIC, "Node", "ran", "(Ljava/lang/String;)V"));
                    line = 0;
                }
            }
        }
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    @Override
    public void close() {
        temp.close();
    }
}
