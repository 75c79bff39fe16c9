package io.raftkv.jepsen.process;

import io.raftkv.client.Endpoint;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The tested servers: a server program that accepts etcd's flags, or servers that are already running. */
public sealed interface Program {

    /** The name in reports. */
    String name();

    /** The command that starts it, without etcd's flags. */
    List<String> command(List<String> jvmFlags);

    /**
     * This project's server, from the class path of the tester. The system property {@code raftkv.jepsen.server} can name
     * the {@code target} directory of the same build of {@code kv-server}. Servers then use the class archive that its
     * script has made there, which saves a second of processor time at each start.
     *
     * @param changes directories with classes that replace those of the server, such as an injected bug
     */
    record RaftKv(List<Path> changes) implements Program {

        private static final String INSTALLED = System.getProperty("raftkv.jepsen.server", "");

        private static final List<String> JVM_FLAGS = List.of(
                "-XX:+UseSerialGC",
                // A test lasts a minute or so: the optimizing compiler would cost more processor time than it saves.
                "-XX:TieredStopAtLevel=1",
                "-Xms64m",
                "-Xmx256m",
                "-XX:MaxDirectMemorySize=128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-Xlog:disable",
                "-Xlog:all=error:stderr",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--sun-misc-unsafe-memory-access=allow");

        /** Copies the list. */
        public RaftKv {
            changes = List.copyOf(changes);
        }

        /** The server as it is. */
        public RaftKv() {
            this(List.of());
        }

        @Override
        public String name() {
            return "raftkv";
        }

        @Override
        public List<String> command(List<String> jvmFlags) {
            var command = new ArrayList<String>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(JVM_FLAGS);
            command.addAll(jvmFlags);
            command.addAll(classes());
            command.add(TiedServer.class.getName());
            command.add("--enable-fault-injection");
            // Frequent snapshots, so that a server that was away for a while needs one.
            command.add("--snapshot-count=1000");
            command.add("--snapshot-catchup-entries=100");
            command.add("--bcrypt-cost=4"); // the usual cost would leave no time for anything but logins
            return command;
        }

        private List<String> classes() {
            Path archive = Path.of(INSTALLED, "kv-server.aot");
            if (INSTALLED.isEmpty() || !Files.exists(archive) || !changes.isEmpty()) {
                String first =
                        changes.stream().map(path -> path + File.pathSeparator).collect(Collectors.joining());
                return List.of("-cp", first + System.getProperty("java.class.path"));
            }
            try {
                var tester =
                        TiedServer.class.getProtectionDomain().getCodeSource().getLocation();
                // The archive is valid for exactly these jars in this order, followed by any others.
                String classPath = String.join(
                        File.pathSeparator,
                        jars(Path.of(INSTALLED)),
                        jars(Path.of(INSTALLED, "lib")),
                        Path.of(tester.toURI()).toString());
                return List.of("-XX:AOTCache=" + archive, "-cp", classPath);
            } catch (IOException | URISyntaxException e) {
                throw new HarnessException("cannot find the server in " + INSTALLED + ": " + e, e);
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

    /**
     * Servers that the tester has not started and does not stop.
     *
     * @param endpoints for clients, at least one
     */
    record Running(List<Endpoint> endpoints) implements Program {

        /** Copies the list. */
        public Running {
            endpoints = List.copyOf(endpoints);
        }

        @Override
        public String name() {
            return endpoints.toString();
        }

        @Override
        public List<String> command(List<String> jvmFlags) {
            throw new IllegalStateException("they run already");
        }
    }

    /**
     * Another server program.
     *
     * @param words the command that starts it, to which etcd's flags are added
     */
    record Foreign(List<String> words) implements Program {

        /** Copies the list. */
        public Foreign {
            words = List.copyOf(words);
        }

        @Override
        public String name() {
            return String.join(" ", words);
        }

        @Override
        public List<String> command(List<String> jvmFlags) {
            return words;
        }
    }
}
