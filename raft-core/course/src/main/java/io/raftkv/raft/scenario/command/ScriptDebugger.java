package io.raftkv.raft.scenario.command;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.raftkv.raft.core.Raft;
import io.raftkv.raft.mistake.ChangedProgram;
import io.raftkv.raft.world.Script;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Lets a debugger stop at a line of a script. The script becomes a class named {@value #CLASS}, whose source file is the script, and
 * whose lines are its moves.
 */
final class ScriptDebugger {

    private static final String CLASS = "Script";
    private static final String SOURCE = "script.txt";

    /** Is set in the JVM that jdb starts. */
    private static final String PROPERTY = "raftkv.script.debugged";

    /** A method has room for 65,535 bytes, and a move takes 9. */
    static final int MAX_MOVES = 7_000;

    private ScriptDebugger() {}

    /** Whether {@link #run} has started this JVM. */
    static boolean isAttached() {
        return Boolean.getBoolean(PROPERTY);
    }

    /** Runs jdb on the terminal until the user leaves it. It plays a script, and stops before the first move of a line. */
    static void run(String text, int line) throws IOException, InterruptedException {
        Path jdb = Path.of(System.getProperty("java.home"), "bin", File.separatorChar == '/' ? "jdb" : "jdb.exe");
        if (!Files.isExecutable(jdb)) {
            throw new IOException(jdb + " is missing; install a whole JDK");
        }
        Path home = Files.createTempDirectory("raft-script-");
        try {
            Files.writeString(home.resolve(SOURCE), text);
            Files.writeString(home.resolve(".jdbrc"), "stop at " + CLASS + ":" + line + "\nrun\n");
            copySources(home);
            // Paths stay in the environment and the working directory, because jdb would split them at spaces.
            var debugger = new ProcessBuilder(
                            jdb.toString(),
                            "-J-Duser.home=.",
                            "-sourcepath",
                            ".",
                            "-D" + PROPERTY + "=true",
                            "-Dslf4j.internal.verbosity=ERROR",
                            ScenarioCommand.class.getName(),
                            SOURCE)
                    .directory(home.toFile())
                    .inheritIO();
            debugger.environment()
                    .put(
                            "CLASSPATH",
                            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                    .map(entry ->
                                            Path.of(entry).toAbsolutePath().toString())
                                    .collect(joining(File.pathSeparator)));
            debugger.start().waitFor();
        } finally {
            try (Stream<Path> files = Files.walk(home)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    /** The sources of the core that was compiled, for jdb's command {@code list}. */
    private static void copySources(Path home) throws IOException {
        String core = Raft.class.getPackageName().replace('.', '/');
        URI sources = URI.create(String.valueOf(Raft.class.getResource("/META-INF/sources/" + core + "/Raft.java")));
        Path copies = Files.createDirectories(home.resolve(core));
        try (var _ = sources.getScheme().equals("jar") ? FileSystems.newFileSystem(sources, Map.of()) : null;
                Stream<Path> files = Files.list(Path.of(sources).resolveSibling("."))) {
            for (Path file : files.toList()) {
                Files.copy(file, copies.resolve(String.valueOf(file.getFileName())));
            }
        }
    }

    /** Passes on the position of each move, from the line of the class {@value #CLASS} that it has in the script. */
    static void playInLines(Script script, IntConsumer play) {
        var consumer = ClassDesc.of(IntConsumer.class.getName());
        byte[] bytes = ClassFile.of()
                .build(
                        ClassDesc.of(CLASS),
                        type -> type.withFlags(ClassFile.ACC_PUBLIC)
                                .with(SourceFileAttribute.of(SOURCE))
                                .withMethodBody(
                                        "play",
                                        MethodTypeDesc.of(ConstantDescs.CD_void, consumer),
                                        ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC,
                                        code -> {
                                            for (int position = 0;
                                                    position < script.moves().size();
                                                    position++) {
                                                int line = script.moves()
                                                        .get(position)
                                                        .line();
                                                if (position == 0
                                                        || script.moves()
                                                                        .get(position - 1)
                                                                        .line()
                                                                != line) {
                                                    code.lineNumber(line);
                                                }
                                                code.aload(0)
                                                        .loadConstant(position)
                                                        .invokeinterface(
                                                                consumer,
                                                                "accept",
                                                                MethodTypeDesc.of(
                                                                        ConstantDescs.CD_void, ConstantDescs.CD_int));
                                            }
                                            code.return_();
                                        }));
        try {
            new ChangedProgram(_ -> bytes, CLASS::equals)
                    .loadClass(CLASS)
                    .getMethod("play", IntConsumer.class)
                    .invoke(null, play);
        } catch (InvocationTargetException inMove) {
            if (inMove.getCause() instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) requireNonNull(inMove.getCause());
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException("the class of the script cannot be loaded", impossible);
        }
    }
}
