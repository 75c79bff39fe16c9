package io.raftkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server's jars from inside this one, unpacked in the user's cache once for each build and JVM. The first cluster records the
 * classes that it loads, and later ones start from an archive of them. Several threads and JVMs may use it at once.
 *
 * @param directory has the script {@code kv-server}
 * @param advice the likely cause if the servers fail, or nothing
 */
record Installation(Path directory, String classPath, String advice) {

    private static final String JARS = "META-INF/raft-kv";
    private static final String ROCKSDB = "rocksdbjni-";
    private static final String ARCHIVE = "classes.jsa";
    private static final String PREFIX = "junit-";
    private static final Duration KEPT_UNUSED = Duration.ofDays(7);
    private static final int MINUTES_TO_ARCHIVE = 5;
    private static final Duration AFTER_FAILED_ARCHIVE = Duration.ofHours(1);
    private static final Duration TO_UNPACK = Duration.ofMinutes(5);
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(50);

    private static final AtomicBoolean IS_ARCHIVING = new AtomicBoolean();

    /** The application's settings for its own JVM and its own client. */
    private static final Pattern OF_APPLICATION =
            Pattern.compile("ETCD_.*|RAFTKV_(?!JAVA_OPTS$).*|JAVA_TOOL_OPTIONS|(JDK)?_JAVA_OPTIONS|LD_PRELOAD");

    /** Takes the place of {@code bin/kv-server}. */
    private static final String SERVER_SCRIPT = """
            #!/bin/sh
            exec "$CLUSTER_JAVA" $CLUSTER_JAVA_OPTS "$CLUSTER_CLASSES" -Djava.io.tmpdir="$CLUSTER_DIRECTORY" \\
              -Draftkv.native-dir="${0%/*}" -Dio.netty.native.workdir="${0%/*}" $RAFTKV_JAVA_OPTS \\
              -cp "$CLUSTER_CLASS_PATH" io.raftkv.server.KvServerMain "$@"
            """;

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** For a quick start and little memory. */
    private static final List<String> OPTIONS = List.of(
            "-Xms32m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Xlog:disable",
            "-Xlog:all=error:stderr",
            "-Dio.netty.jfr.enabled=false",
            "-Dio.netty.leakDetection.level=disabled",
            "--enable-native-access=ALL-UNNAMED",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "--sun-misc-unsafe-memory-access=allow");

    /** In the first of the usual places that can be used. */
    static Installation prepare() throws IOException, URISyntaxException {
        String variable = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path cache = variable.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(variable);
        String own = "raft-kv-" + System.getProperty("user.name");
        return prepare(List.of(
                cache.resolve("raft-kv"),
                Path.of(System.getProperty("java.io.tmpdir"), own),
                Path.of("/var/tmp", own)));
    }

    /** Synchronized, because the lock of a file excludes only other JVMs. */
    @SuppressWarnings("try") // the lock is only held
    static synchronized Installation prepare(List<Path> caches) throws IOException, URISyntaxException {
        Path cache = caches.stream()
                .filter(Installation::isUsable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "the servers need a directory of this user that is not mounted" + " noexec, and none of "
                                + caches + " is one; set XDG_CACHE_HOME to another directory"));
        Path own = locationOf(Installation.class);
        try (var zip = Files.isDirectory(own) ? null : FileSystems.newFileSystem(own);
                var file = FileChannel.open(cache.resolve("junit.lock"), CREATE, WRITE);
                var lock = lock(file, cache)) {
            Path inside = zip == null ? own.resolve(JARS) : zip.getPath(JARS);
            // Maven leaves the jars of earlier builds among them, so the list decides.
            var names = List.of(Files.readString(inside.resolve("class-path"))
                    .strip()
                    .replace("lib/", "")
                    .split(":", -1));
            String testedRocksDb = names.stream()
                    .filter(name -> name.startsWith(ROCKSDB))
                    .findFirst()
                    .orElseThrow();
            Path rocksDb = findRocksDb(testedRocksDb, Installation.class.getClassLoader());
            var jars = names.stream().map(inside::resolve).filter(Files::exists).toList();
            Path directory = cache.resolve(PREFIX
                    + keyOf(Stream.concat(Stream.of(own, rocksDb), jars.stream())
                            .toList()));
            String classPath = unpack(jars, directory) + ":" + rocksDb;
            deleteUnused(cache);
            String advice = rocksDb.endsWith(testedRocksDb)
                    ? ""
                    : "\nthe servers use " + rocksDb + "; if that is the cause, let your build choose " + testedRocksDb;
            return new Installation(directory, classPath, advice);
        }
    }

    private static FileLock lock(FileChannel file, Path cache) throws IOException {
        long begun = System.nanoTime();
        FileLock lock;
        while ((lock = file.tryLock()) == null) {
            if (Thread.currentThread().isInterrupted() || System.nanoTime() - begun > TO_UNPACK.toNanos()) {
                throw new IOException("another JVM keeps " + cache + " locked; end it, or set XDG_CACHE_HOME");
            }
            LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos());
        }
        return lock;
    }

    /** The servers run code from there, so no other user may own it, and it must allow programs. */
    private static boolean isUsable(Path cache) {
        if (!cache.isAbsolute() || cache.toString().contains(":")) {
            return false;
        }
        var onlyOwner = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        try {
            Path probe = Files.createTempFile(Files.createDirectories(cache, onlyOwner), "probe", "", onlyOwner);
            try {
                return Files.isExecutable(probe)
                        && Files.getOwner(probe).equals(Files.getOwner(cache, LinkOption.NOFOLLOW_LINKS));
            } finally {
                Files.delete(probe);
            }
        } catch (IOException unwritable) {
            return false;
        }
    }

    private static String keyOf(List<Path> files) throws IOException {
        var text = new StringBuilder(JAVA + Runtime.version() + OPTIONS + SERVER_SCRIPT);
        for (Path file : files) {
            text.append(file).append(Files.size(file)).append(Files.getLastModifiedTime(file));
        }
        return UUID.nameUUIDFromBytes(text.toString().getBytes(UTF_8)).toString();
    }

    /** Adds the files that are missing, and returns their class path. Each file gets its name only when it is complete. */
    private static String unpack(List<Path> jars, Path directory) throws IOException {
        Path unfinished = Files.createDirectories(directory).resolve("unfinished");
        var classPath = new ArrayList<String>();
        for (Path jar : jars) {
            Path copy = directory.resolve(String.valueOf(jar.getFileName()));
            if (!Files.exists(copy)) {
                Files.deleteIfExists(directory.resolve(ARCHIVE)); // it is valid only for the former copy
                Files.move(Files.copy(jar, unfinished, REPLACE_EXISTING), copy, ATOMIC_MOVE);
            }
            classPath.add(copy.toString());
        }
        if (!Files.exists(directory.resolve("kv-server"))) {
            Files.setPosixFilePermissions(
                    Files.writeString(unfinished, SERVER_SCRIPT), PosixFilePermissions.fromString("rwx------"));
            Files.move(unfinished, directory.resolve("kv-server"), ATOMIC_MOVE);
        }
        Files.setLastModifiedTime(directory, FileTime.from(Instant.now()));
        return String.join(":", classPath);
    }

    private static void deleteUnused(Path cache) throws IOException {
        try (var installations = Files.newDirectoryStream(cache, PREFIX + "????????-????-????-????-????????????")) {
            for (Path installation : installations) {
                if (!isYoungerThan(KEPT_UNUSED, installation)) {
                    try (var files = Files.walk(installation)) {
                        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                            Files.delete(file);
                        }
                    }
                }
            }
        }
    }

    private static boolean isYoungerThan(Duration age, Path file) throws IOException {
        return Files.exists(file)
                && Files.getLastModifiedTime(file).toInstant().plus(age).isAfter(Instant.now());
    }

    /** A class path that no build tool has made may lack RocksDB. Then Maven's local repository may have the jar of this name. */
    static Path findRocksDb(String name, @Nullable ClassLoader loader) throws URISyntaxException {
        try {
            return locationOf(Class.forName("org.rocksdb.RocksDB", false, loader));
        } catch (ClassNotFoundException e) {
            String version = name.substring(ROCKSDB.length()).replace(".jar", "");
            Path downloaded =
                    Path.of(System.getProperty("user.home"), ".m2/repository/org/rocksdb/rocksdbjni", version, name);
            if (Files.exists(downloaded)) {
                return downloaded;
            }
            throw new IllegalStateException(
                    "the servers need org.rocksdb:rocksdbjni, which is not on the test's class path; do not exclude it from kv-server-junit",
                    e);
        }
    }

    private static Path locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** The command that runs {@code cluster}, with its files in a temporary directory. The caller adds the arguments. */
    ProcessBuilder cluster(Path temporary, List<String> properties) {
        String classes = hasArchive()
                ? "-XX:SharedArchiveFile=" + directory.resolve(ARCHIVE)
                : "-XX:DumpLoadedClassList=" + temporary.resolve("%p.classes");
        var builder = java(classes, "-Draftkv.bin=" + directory, "-Draftkv.temporary-directory=" + temporary);
        builder.command().addAll(properties);
        builder.command().add("io.raftkv.server.localcluster.ClusterCommand");
        builder.environment()
                .putAll(Map.of(
                        "CLUSTER_JAVA", JAVA,
                        "CLUSTER_JAVA_OPTS", String.join(" ", OPTIONS),
                        "CLUSTER_CLASSES", classes,
                        "CLUSTER_DIRECTORY", temporary.toString(),
                        "CLUSTER_CLASS_PATH", classPath));
        return builder;
    }

    private ProcessBuilder java(String... flags) {
        var builder = new ProcessBuilder(JAVA).redirectErrorStream(true);
        builder.command().addAll(OPTIONS);
        builder.command().addAll(List.of("-cp", classPath));
        builder.command().addAll(List.of(flags));
        builder.environment().keySet().removeIf(OF_APPLICATION.asMatchPredicate());
        return builder;
    }

    boolean hasArchive() {
        return Files.exists(directory.resolve(ARCHIVE));
    }

    /**
     * Archives the classes that a running cluster has recorded, unless another one does that now, or has done so. If that fails,
     * clusters only start more slowly.
     */
    void archiveClassesOf(Path temporary) throws InterruptedException {
        if (!IS_ARCHIVING.compareAndSet(false, true)) {
            return;
        }
        try (var file = FileChannel.open(directory.resolve("archive.lock"), CREATE, WRITE);
                var lock = file.tryLock()) {
            Path failed = directory.resolve("archive.failed");
            if (lock != null && !hasArchive() && !isYoungerThan(AFTER_FAILED_ARCHIVE, failed)) {
                // The JVM that writes it may outlive this one, and its lock.
                Path unfinished = directory.resolve(ProcessHandle.current().pid() + ".jsa");
                Path list = Files.write(temporary.resolve("all-classes"), recordedClasses(temporary));
                Process dump = java(
                                "-Xshare:dump",
                                "-XX:SharedClassListFile=" + list,
                                "-XX:SharedArchiveFile=" + unfinished)
                        .redirectOutput(directory.resolve("archive.log").toFile())
                        .start();
                try {
                    if (dump.waitFor(MINUTES_TO_ARCHIVE, TimeUnit.MINUTES) && dump.exitValue() == 0) {
                        Files.move(unfinished, directory.resolve(ARCHIVE), ATOMIC_MOVE);
                    } else {
                        Files.writeString(failed, "see archive.log"); // or each test would wait for another attempt
                        throw new IOException("its JVM has failed; see archive.log there");
                    }
                } finally {
                    dump.destroyForcibly();
                    Files.deleteIfExists(unfinished);
                }
            }
        } catch (IOException e) {
            System.err.println(
                    "cluster: later starts will be slower, because " + directory + " has no class archive: " + e);
        } finally {
            IS_ARCHIVING.set(false);
        }
    }

    /** The lines of all JVMs, without the ids that each has given its classes, and without a line that is being written. */
    private static Set<String> recordedClasses(Path temporary) throws IOException {
        var lines = new LinkedHashSet<String>();
        try (var lists = Files.newDirectoryStream(temporary, "*.classes")) {
            for (Path list : lists) {
                String text = Files.readString(list);
                text.substring(0, text.lastIndexOf('\n') + 1)
                        .lines()
                        .filter(line -> !line.contains(" source: "))
                        .forEach(line -> lines.add(line.replaceFirst(" id: \\d+$", "")));
            }
        }
        return lines;
    }
}
