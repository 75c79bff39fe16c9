import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;

/**
 * Does for the {@code .cmd} files what {@code build.sh} does for the other launchers, because cmd.exe cannot compare the times
 * of files: runs Maven if a module's build is missing or older than its sources.
 *
 * <p>Arguments: the project's directory, the module, then the modules that it uses. Exits with 0 if the build is up to date.
 * Written for Java 11, so that an old Java can say that it is too old.
 */
final class WindowsBuild {

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (Runtime.version().feature() < 25) {
            fail("this is Java " + Runtime.version().feature() + "; install a JDK 25 or later, and set JAVA_HOME to it");
        }
        Path root = Path.of(arguments[0]).normalize();
        if (root.toString().contains(File.pathSeparator)) {
            fail("Java cannot load classes from " + root + ", because a semicolon separates its class paths; move raft-kv");
        }
        String module = arguments[1];
        Path target = root.resolve(module).resolve("target");
        Path stamp = target.resolve("windows-build");
        if (Files.exists(stamp) && !isOutdated(stamp, root, List.of(arguments).subList(1, arguments.length))) {
            return;
        }
        var start = FileTime.fromMillis(System.currentTimeMillis());
        Files.deleteIfExists(target.resolve("page/explorer.html")); // explorer.cmd makes it again
        System.err.println("building " + module + "; the first time this takes a minute or two");
        var maven = new ProcessBuilder(
                "cmd", "/c", "mvn", "-B", "-pl", module, "-am", "package", "-Dmaven.test.skip=true");
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = maven.directory(root.toFile()).redirectErrorStream(true).start();
        process.getInputStream().transferTo(System.err);
        if (process.waitFor() != 0) {
            fail("the build failed, see above; if mvn was not found, install Maven 3.10 or later");
        }
        Files.setLastModifiedTime(Files.write(stamp, new byte[0]), start);
    }

    private static boolean isOutdated(Path stamp, Path root, List<String> modules) throws IOException {
        var sources = new ArrayList<>(List.of("pom.xml"));
        for (String module : modules) {
            sources.addAll(List.of(module + "/pom.xml", module + "/src/main"));
        }
        sources.removeIf(source -> !Files.exists(root.resolve(source)));
        long built = stamp.toFile().lastModified();
        for (String source : sources) {
            try (var files = Files.walk(root.resolve(source))) {
                if (files.anyMatch(file -> file.toFile().lastModified() > built)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void fail(String message) {
        System.err.println("raft-kv: " + message);
        System.exit(2);
    }
}
