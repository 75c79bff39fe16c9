package io.raftkv.raft.exercise.course;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.raftkv.raft.mistake.ChangedClasses;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The sources of the package {@code io.raftkv.raft.core}, and of the client sessions: the project's, or a student's.
 * Immutable.
 */
public final class Core {

    /**
     * A method with a body.
     *
     * @param type simple name of the class whose file contains it
     * @param name its name, after that of its class if that is a nested one
     * @param parameters how many it has
     * @param from its first line, from 1
     * @param to its last line
     * @param start where it begins in its file, in characters
     * @param head its text before the body
     * @param body its body, with the braces
     */
    public record Method(
            String type, String name, int parameters, int from, int to, int start, String head, String body) {

        /** Such as {@code Follower.onTick}. */
        public String fullName() {
            return type + "." + name;
        }

        /** Whether it is still as an exercise has handed it out. */
        public boolean isUnwritten() {
            return body.lines().map(String::strip).anyMatch(placeholder(fullName())::equals);
        }

        /** Its text, without the indentation of its class. */
        public String text() {
            return ("    " + head + body).stripIndent();
        }
    }

    private static @Nullable Core project;

    private final SortedMap<String, String> files;
    private final Map<String, List<Method>> parsed = new ConcurrentHashMap<>();

    /** {@code files} are the sources by the simple names of their classes, with {@code \n} as the end of a line. */
    public Core(Map<String, String> files) {
        this.files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
    }

    /**
     * The project's core.
     *
     * @throws Unusable if the installation lacks a file
     */
    public static synchronized Core ofProject() {
        if (project == null) {
            project = new Core(Template.sourcesIn(Template.MAIN));
        }
        return project;
    }

    /**
     * The compiler of this Java.
     *
     * @throws Unusable if it has none
     */
    public static JavaCompiler compiler() {
        return Optional.ofNullable(ToolProvider.getSystemJavaCompiler())
                .orElseThrow(() -> new Unusable("the Java in " + System.getProperty("java.home")
                        + " has no compiler; install a JDK 25 or later, and set JAVA_HOME"));
    }

    /** The sources by the simple names of their classes. */
    public SortedMap<String, String> files() {
        return files;
    }

    // Changes.

    /** This core, with the body of a method replaced by a comment that says what to write. */
    Core without(Task task) {
        Method method = methodOf(task);
        String comment = (task.source() + ": " + task.text())
                .replace("`", "")
                .replaceAll("\\s+", " ")
                .replaceAll("(.{1,108})( |$)", "        // $1\n");
        return withBody(method, "{\n" + comment + "        " + placeholder(task.name()) + "\n    }");
    }

    /** This core, with the project's sessions if it comes from a release that had none. */
    Core withSessions() {
        String type = "Sessions";
        return files.containsKey(type) ? this : with(type, ofProject().files.getOrDefault(type, ""));
    }

    /** This core, with another body for one of its methods. */
    public Core withBody(Method method, String body) {
        String source = files.getOrDefault(method.type(), "");
        int begin = method.start() + method.head().length();
        return with(
                method.type(),
                source.substring(0, begin)
                        + body
                        + source.substring(begin + method.body().length()));
    }

    private static String placeholder(String method) {
        return "throw new UnsupportedOperationException(\"write " + method + "\");";
    }

    /**
     * This core with changes.
     *
     * @throws IllegalStateException if one of them does not fit
     */
    public Core with(List<Replacement> changes) {
        Core core = this;
        for (Replacement change : changes) {
            core = core.with(typeOf(change), change.applyTo(core.files.getOrDefault(typeOf(change), "")));
        }
        return core;
    }

    static String typeOf(Replacement change) {
        return change.type().substring(change.type().lastIndexOf('.') + 1);
    }

    private Core with(String type, String source) {
        var changed = new TreeMap<>(files);
        changed.put(type, source);
        return new Core(changed);
    }

    // Methods.

    /** The method of a task. Of several with its name, the one with as many parameters as the project's. */
    Method methodOf(Task task) {
        return ofProject().methods(task.type()).stream()
                .filter(method -> method.name().equals(task.method()))
                .findFirst()
                .flatMap(this::versionOf)
                .orElseThrow(() -> new Unusable("the core has no method " + task.name()
                        + ", which this exercise is about; restore it, with its name and its parameters"));
    }

    /** This core's version of another core's method. */
    public Optional<Method> versionOf(Method other) {
        return methods(other.type()).stream()
                .filter(method -> method.name().equals(other.name()) && method.parameters() == other.parameters())
                .findFirst();
    }

    /** The methods that are still as an exercise has handed them out. */
    public List<Method> unwritten() {
        return files.keySet().stream()
                .filter(type -> files.getOrDefault(type, "").contains("(\"write "))
                .flatMap(type -> methods(type).stream())
                .filter(Method::isUnwritten)
                .toList();
    }

    /** Whether this core has another core's method, with the same body. */
    public boolean hasSame(Method other) {
        return methods(other.type()).stream()
                .anyMatch(method ->
                        method.name().equals(other.name()) && method.body().equals(other.body()));
    }

    /** The methods and constructors in the file of a class, from the top down; none if there is no such file. */
    public List<Method> methods(String type) {
        return files.containsKey(type) ? parsed.computeIfAbsent(type, this::parse) : List.of();
    }

    private List<Method> parse(String type) {
        String source = files.getOrDefault(type, "");
        var task = (JavacTask)
                compiler().getTask(null, null, error -> {}, null, null, List.of(ChangedClasses.source(type, source)));
        try {
            CompilationUnitTree unit = task.parse().iterator().next();
            var finder =
                    new MethodFinder(type, source, unit, Trees.instance(task).getSourcePositions());
            finder.scan(unit, List.of());
            return List.copyOf(finder.found);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Visits a file. The argument of a visit is the names of the classes around the tree. */
    private static final class MethodFinder extends TreeScanner<@Nullable Void, List<String>> {
        private final String type;
        private final String source;
        private final CompilationUnitTree unit;
        private final SourcePositions positions;
        private final List<Method> found = new ArrayList<>();

        MethodFinder(String type, String source, CompilationUnitTree unit, SourcePositions positions) {
            this.type = type;
            this.source = source;
            this.unit = unit;
            this.positions = positions;
        }

        @Override
        public @Nullable Void visitClass(ClassTree tree, List<String> around) {
            var inside = new ArrayList<>(around);
            inside.add(tree.getSimpleName().toString());
            return super.visitClass(tree, inside);
        }

        @Override
        public @Nullable Void visitMethod(MethodTree tree, List<String> around) {
            if (tree.getBody() != null) {
                int start = (int) positions.getStartPosition(unit, tree);
                int body = (int) positions.getStartPosition(unit, tree.getBody());
                int end = (int) Math.max(body, positions.getEndPosition(unit, tree.getBody()));
                String nested = around.stream().skip(1).map(name -> name + ".").collect(Collectors.joining());
                found.add(new Method(
                        type,
                        nested + tree.getName(),
                        tree.getParameters().size(),
                        (int) unit.getLineMap().getLineNumber(start),
                        (int) unit.getLineMap().getLineNumber(end),
                        start,
                        source.substring(start, body),
                        source.substring(body, end)));
            }
            return null;
        }
    }
}
