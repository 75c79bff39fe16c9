package io.raftkv.jepsen.released;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.explore.StateSpace;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.tls.PemFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The classes of a module, in a directory or in a jar. */
final class ModuleClasses {

    private static final String SUFFIX = ".class";

    /** A module that was split off another one, which must still bring it to its users. */
    record Part(Class<?> memberOfWhole, String whole, Class<?> member, String artifact) {}

    static final List<Part> PARTS = List.of(
            new Part(RaftNode.class, "raft-core", PemFile.class, "raft-common"),
            new Part(TestSpec.class, "jepsen-lite", Checker.class, "jepsen-lite-checker"),
            new Part(TestSpec.class, "jepsen-lite", StateSpace.class, "jepsen-lite-model-checker"));

    private ModuleClasses() {}

    /** All classes of the module that a class belongs to and of its {@link #PARTS}, not initialized. */
    static List<Class<?>> of(Class<?> member) {
        var parts =
                PARTS.stream().filter(part -> part.memberOfWhole() == member).map(Part::member);
        return Stream.concat(Stream.of(member), parts)
                .flatMap(each -> beside(each).stream())
                .toList();
    }

    private static List<Class<?>> beside(Class<?> member) {
        try {
            var location = Path.of(
                    member.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(location)) {
                return in(location);
            }
            try (var jar = FileSystems.newFileSystem(location)) {
                return in(jar.getPath("/"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<Class<?>> in(Path root) throws IOException {
        try (var files = Files.walk(root)) {
            return files.map(file -> root.relativize(file).toString())
                    .filter(name -> name.startsWith("io") && name.endsWith(SUFFIX) && !name.endsWith("-info.class"))
                    .sorted()
                    .<Class<?>>map(ModuleClasses::load)
                    .toList();
        }
    }

    private static Class<?> load(String file) {
        var name = file.substring(0, file.length() - SUFFIX.length())
                .replace('/', '.')
                .replace('\\', '.');
        try {
            return Class.forName(name, false, ModuleClasses.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }
}
