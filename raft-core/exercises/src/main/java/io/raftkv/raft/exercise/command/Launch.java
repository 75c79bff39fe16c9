package io.raftkv.raft.exercise.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Folder;
import io.raftkv.raft.exercise.course.Unusable;
import io.raftkv.raft.exercise.judge.CompiledCore;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/** Runs another program of raft-kv with a student's core in place of the project's. */
final class Launch {

    /** The launchers put this directory first on their class paths. */
    private static final String CLASSES_VARIABLE = "RAFTKV_CORE_CLASSES";

    /** Where {@link ExplorerPage} finds the sources that it shows in the tester's reports. */
    private static final String SHOWN_SOURCES = "META-INF/sources/io/raftkv/raft/core/";

    private final Path home;
    private final Folder folder;

    /** {@code home} is the directory of raft-kv. */
    Launch(Path home, Folder folder) {
        if (File.separatorChar == '\\') {
            throw new Unusable("servers and their tester need Linux or macOS; on Windows, run this in WSL");
        }
        this.home = home;
        this.folder = folder;
    }

    /** Whether these arguments of {@code cluster} start a cluster, and do not only control one that runs. */
    static boolean startsCluster(List<String> arguments) {
        return IntStream.range(0, arguments.size())
                .noneMatch(i -> arguments.get(i).matches("[a-z]+")
                        && (i == 0 || !arguments.get(i - 1).equals("--data-dir")));
    }

    /** The command that controls the cluster of this folder. Its data is apart, because a wrong core can damage it. */
    ProcessBuilder cluster(List<String> arguments) {
        var command =
                new ArrayList<>(List.of(home.resolve("kv-server/bin/cluster").toString()));
        if (arguments.stream().noneMatch(argument -> argument.startsWith("--data-dir"))) {
            command.add("--data-dir=" + folder.resultPath("cluster"));
        }
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** The command that starts that cluster. */
    ProcessBuilder cluster(List<String> arguments, Core core, CompiledCore compiled) throws IOException {
        var all = new ArrayList<>(arguments);
        if (arguments.contains("--plain")) {
            throw new Unusable(
                    "with --plain, a restarted server would run the project's core and not yours; leave it out");
        }
        if (arguments.stream().noneMatch(argument -> argument.matches("--in-process|--debug(=.*)?"))) {
            String page = ExplorerPage.of("", folder.exercise().codeOf(core));
            all.addFirst("--page=" + folder.writeResult("live.html", page));
        }
        return with(core, compiled, cluster(all));
    }

    /** The command that runs the tester; without arguments, a search of a minute. */
    ProcessBuilder jepsen(List<String> arguments, Core core, CompiledCore compiled) throws IOException {
        var command = new ArrayList<>(
                List.of(home.resolve("jepsen-lite/bin/jepsen-lite").toString()));
        if (arguments.isEmpty()) {
            command.addAll(List.of("run", "--world=sim", "--within=1m", "--report=" + folder.resultPath("jepsen")));
        } else if (arguments.getFirst().startsWith("-")) {
            command.add("run");
        }
        command.addAll(arguments);
        return with(core, compiled, new ProcessBuilder(command));
    }

    private ProcessBuilder with(Core core, CompiledCore compiled, ProcessBuilder program) throws IOException {
        // Each version has its own directory, because a running server loads classes when it needs them.
        Path classes = folder.resultPath(
                "core-" + HexFormat.of().toHexDigits(core.files().hashCode()));
        if (classes.toString().contains(File.pathSeparator)) {
            throw new Unusable("Java cannot load classes from " + classes + ", because a colon separates its class"
                    + " paths; move the exercise to another directory");
        }
        for (var type : compiled.classes().entrySet()) {
            replace(classes.resolve(type.getKey().replace('.', '/') + ".class"), type.getValue());
        }
        for (var source : core.files().entrySet()) {
            replace(
                    classes.resolve(SHOWN_SOURCES + source.getKey() + ".java"),
                    source.getValue().getBytes(UTF_8));
        }
        program.environment().put(CLASSES_VARIABLE, classes.toString());
        return program;
    }

    /** A server never sees half of a file. */
    private static void replace(Path file, byte[] bytes) throws IOException {
        Path complete = Files.createTempFile(Files.createDirectories(file.getParent()), "", ".new");
        Files.move(Files.write(complete, bytes), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Runs a program on this terminal, and returns its exit status. It ends together with this process. */
    static int run(ProcessBuilder program) throws IOException {
        // The script of a folder sets these, and a server refuses variables that it does not know.
        program.environment().keySet().removeIf(name -> name.matches("RAFTKV_(EXERCISE_.*|HOME)"));
        Process process = program.inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            process.destroy();
            process.onExit().join();
        }));
        return process.onExit().join().exitValue();
    }
}
