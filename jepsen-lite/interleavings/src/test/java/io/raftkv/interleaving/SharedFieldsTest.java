package io.raftkv.interleaving;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/** Lincheck runs one thread at a time, so it cannot see a missing {@code volatile}. This test reads the bytecode instead. */
@Tag("slow")
class SharedFieldsTest {

    private static final List<String> MODULES =
            List.of("raft-core/common", "raft-core", "kv-client", "kv-client/kvctl", "kv-server", "kv-server/cluster");

    @Test
    void eachFieldOfASharedClassIsVolatileOrLockedOrListed() throws IOException {
        var classes = mainClasses();
        var analysis = new LockAnalysis(classes);
        var listed = new TreeMap<>(SharedClasses.listed());
        var problems = new ArrayList<String>();
        for (String name : analysis.synchronizingClasses()) {
            if (listed.putIfAbsent(name, List.of()) == null) {
                problems.add(name + " uses locks, atomics or volatile fields; add it to the list");
            }
        }
        listed.forEach((name, exempt) -> {
            var unguarded = new TreeMap<>(analysis.unguardedFields(name));
            for (String field : exempt) {
                if (unguarded.remove(field) == null) {
                    problems.add(name + " " + field + " needs no exemption; remove it from the list");
                }
            }
            unguarded.forEach((field, method) -> problems.add(name + " " + field + " is used unsafely in " + method
                    + "; use volatile, a lock or an atomic update, and wake last; or list it if it is safe"));
        });

        assertThat(problems)
                .withFailMessage("see %s:%n%s", SharedClasses.FILE, String.join("\n", problems))
                .isEmpty();
        classes.forEach(type -> listed.remove(SharedClasses.outerOf(type.name)));
        assertThat(listed).as("listed classes that do not exist").isEmpty();
    }

    /** Starts from the sources, so that generated classes are left out. */
    private static List<ClassNode> mainClasses() throws IOException {
        var classes = new ArrayList<ClassNode>();
        for (String module : MODULES) {
            var root = Path.of("../..", module, "src/main/java");
            try (var files = Files.walk(root)) {
                for (var file : files.filter(
                                each -> each.getFileName().toString().matches("\\w+\\.java"))
                        .toList()) {
                    addWithNested(
                            root.relativize(file).toString().replace('\\', '/').replace(".java", ""), classes);
                }
            }
        }
        return classes;
    }

    private static void addWithNested(String name, List<ClassNode> classes) throws IOException {
        var type = new ClassNode();
        new ClassReader(name).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        classes.add(type);
        for (String nested : Objects.requireNonNullElse(type.nestMembers, List.<String>of())) {
            addWithNested(nested, classes);
        }
    }
}
