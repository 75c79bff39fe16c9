package io.raftkv.raft.exercise.judge;

import io.raftkv.jepsen.explore.Bounds;
import io.raftkv.jepsen.explore.Search;
import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.mistake.ChangedClasses;
import io.raftkv.raft.mistake.ChangedProgram;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;

/**
 * The classes of a core.
 *
 * @param classes the class files by the names of the classes; none stands for the project's own build
 * @param errors why the core cannot be run, each beginning with a file and a line; empty if it can
 */
public record CompiledCore(Map<String, byte[]> classes, List<String> errors) {

    static final CompiledCore OF_PROJECT = new CompiledCore(Map.of(), List.of());

    private static final String CORE = "io.raftkv.raft.core.";
    private static final String INSIDE = "io.raftkv.raft.exercise.inside.";

    /** The compiler's options. */
    static List<String> options(String classPath) {
        return List.of(
                "-source", "25", "-target", "25", "-g", "-proc:none", "-nowarn", "-Xlint:none", "-cp", classPath);
    }

    /** Compiles a core. */
    public static CompiledCore of(Core core) throws IOException {
        if (!core.files().containsKey("Raft")) {
            return new CompiledCore(Map.of(), List.of("Raft.java:1: this file is missing"));
        }
        var diagnostics = new DiagnosticCollector<JavaFileObject>();
        // Without a class path, the project's classes cannot stand in for deleted ones.
        var classes =
                new TreeMap<>(ChangedClasses.compile(Core.compiler(), core.files(), options("(none)"), diagnostics));
        var errors = new ArrayList<String>();
        for (var diagnostic : diagnostics.getDiagnostics()) {
            if (diagnostic.getKind() == Diagnostic.Kind.ERROR) {
                String file = diagnostic.getSource() == null
                        ? "Raft.java"
                        : diagnostic.getSource().getName();
                errors.add(file.replace("/", "") + ":" + diagnostic.getLineNumber() + ": "
                        + diagnostic.getMessage(Locale.ROOT).replace(CORE, ""));
            }
        }
        if (errors.isEmpty() && !classes.containsKey(CORE + "Raft")) {
            errors.add("Raft.java:1: the class must stay in the package io.raftkv.raft.core");
        }
        classes.values().forEach(classFile -> errors.addAll(Probes.impurities(classFile)));
        return new CompiledCore(classes, errors);
    }

    /** A new examiner of this core, which shares no state with any other. */
    Examiner examiner() {
        Map<String, byte[]> tests = RuleTests.classes();
        return new ChangedProgram(name -> classFile(name, tests), this::isOwn)
                .create(INSIDE + "CoreExaminer", Examiner.class);
    }

    /** A new playground with this core. */
    public Playground playground() {
        return new ChangedProgram(name -> classFile(name, Map.of()), this::isOwn)
                .create(INSIDE + "CorePlayground", Playground.class);
    }

    private boolean isOwn(String name) {
        if (name.startsWith("io.raftkv.raft.exercise.")) {
            return name.startsWith(INSIDE);
        }
        if (name.startsWith("io.raftkv.jepsen.explore.")) {
            return !name.equals(Search.class.getName()) && !name.equals(Bounds.class.getName());
        }
        return name.startsWith("io.raftkv.raft.") || classes.containsKey(name);
    }

    private byte[] classFile(String name, Map<String, byte[]> tests) throws ClassNotFoundException {
        if (name.startsWith(INSIDE)) {
            return ChangedProgram.original(name);
        }
        if (classes.containsKey(name)) {
            return Probes.aroundSteps(Probes.onEachLine(classes.get(name)));
        }
        if (tests.containsKey(name)) {
            return Probes.aroundSteps(tests.get(name));
        }
        if (name.startsWith(CORE) && !classes.isEmpty()) {
            throw new ClassNotFoundException(name);
        }
        return Probes.aroundSteps(ChangedProgram.original(name));
    }
}
