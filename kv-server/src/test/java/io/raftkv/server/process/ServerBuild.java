package io.raftkv.server.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The classes that a server process runs.
 *
 * @param classPath the server, its libraries, and {@link TiedServer}
 * @param jvmFlags flags for the JVM that fit these classes
 * @param wrapper the words before {@code java}
 */
record ServerBuild(String classPath, List<String> jvmFlags, List<String> wrapper) {

    ServerBuild(String classPath, List<String> jvmFlags) {
        this(classPath, jvmFlags, List.of());
    }

    ServerBuild withOpenFiles(int max) {
        return new ServerBuild(classPath, jvmFlags, List.of("sh", "-c", "ulimit -n " + max + " && exec \"$@\"", "sh"));
    }

    /** For root, who may otherwise write everywhere. */
    ServerBuild obeyingPermissions() {
        return new ServerBuild(
                classPath, jvmFlags, List.of("setpriv", "--inh-caps=-all", "--bounding-set=-dac_override"));
    }

    private static final Path TARGET = Path.of("target").toAbsolutePath();
    /** Without the slow tests, a class archive would cost more than it saves. */
    private static final boolean STARTS_FEW_SERVERS = "!slow".equals(System.getProperty("raftkv.test.tags"));

    private static final ServerBuild UNDER_TEST = findTestedBuild();

    /** The tested build. */
    static ServerBuild underTest() {
        return UNDER_TEST;
    }

    /** Maven tests the packaged server, and an IDE the classes that it has just compiled. */
    private static ServerBuild findTestedBuild() {
        var tested = System.getProperty("java.class.path");
        try {
            return tested.contains(TARGET.resolve("kv-server-").toString())
                    ? new ServerBuild(
                            installed(TARGET),
                            List.of(
                                    STARTS_FEW_SERVERS ? "-Xshare:auto" : classArchive(),
                                    "-Draftkv.native-dir=" + TARGET.resolve("native")))
                    : new ServerBuild(tested, List.of());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + TARGET, e);
        }
    }

    /** Lets the script archive the server's classes, which halves the processor time of a start, and uses that archive. */
    private static String classArchive() throws IOException {
        try (var channel =
                FileChannel.open(TARGET.resolve("archive.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            var onlyOneMakesIt = channel.lock();
            run(Path.of("bin"), List.of("./kv-server", "--version"));
            onlyOneMakesIt.release();
        }
        return "-XX:AOTCache=" + TARGET.resolve("kv-server.aot");
    }

    /**
     * Builds a commit of this repository below {@code target}. The first time this takes a minute or two.
     *
     * @param commit a commit in any form that git accepts; it must be in the local history
     */
    static ServerBuild ofCommit(String commit) {
        var checkout = Path.of("target", "builds", commit).toAbsolutePath();
        var built = checkout.resolve("kv-server").resolve("target");
        try {
            if (!Files.exists(built.resolve("lib"))) {
                Files.createDirectories(checkout);
                extract(commit, checkout);
                run(
                        checkout,
                        List.of("mvn", "-B", "-q", "-pl", "kv-server", "-am", "package", "-Dmaven.test.skip=true"));
            }
            return new ServerBuild(installed(built), List.of());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot build commit " + commit, e);
        }
    }

    /** The packaged server and its libraries, in the order of the script that starts it, and {@link TiedServer}. */
    private static String installed(Path target) throws IOException {
        try {
            var tiedServer =
                    TiedServer.class.getProtectionDomain().getCodeSource().getLocation();
            return String.join(
                    File.pathSeparator,
                    jars(target),
                    jars(target.resolve("lib")),
                    Path.of(tiedServer.toURI()).toString());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Unlike a git worktree, this leaves nothing behind in the repository. */
    private static void extract(String commit, Path target) throws IOException {
        var archive = new ProcessBuilder("git", "archive", commit).directory(new File(".."));
        var extraction = new ProcessBuilder("tar", "-x").directory(target.toFile());
        var processes = ProcessBuilder.startPipeline(List.of(
                archive.redirectError(ProcessBuilder.Redirect.INHERIT),
                extraction
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)));
        processes.forEach(process -> requireSuccess(process, "extracting commit " + commit));
    }

    private static void run(Path directory, List<String> command) throws IOException {
        var builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        // Maven has just built what is tested, and the sources may have changed since.
        builder.environment().put("raftkv_accept_old_build", "yes");
        var process = builder.start();
        process.getInputStream().transferTo(System.out);
        requireSuccess(process, String.join(" ", command));
    }

    private static void requireSuccess(Process process, String what) {
        int exitCode = process.onExit().join().exitValue();
        if (exitCode != 0) {
            throw new AssertionError(what + " failed with exit status " + exitCode);
        }
    }

    private static String jars(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().matches(".*(?<!-sources|-javadoc|-tests)\\.jar"))
                    .sorted()
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }
}
