package io.raftkv.raft.explorer.build;

import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.raftkv.raft.explorer.Page;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Injects many bugs into one core, because compiling a core for browsers is slow. The body of each method that a bug
 * changes becomes {@code if (Page.isInjected(id)) {wrong body} else {correct body}}.
 */
final class MutantCore {

    private MutantCore() {}

    /**
     * One change for each file that the injected bugs touch.
     *
     * @throws IllegalStateException if a bug does not fit the sources, or changes anything but the bodies of methods
     */
    static List<Replacement> changes(Path project, List<Mistake> bugs) throws IOException {
        var files = new TreeMap<String, Replacement>();
        bugs.forEach(bug -> bug.changes().forEach(change -> files.put(change.type(), change)));
        var changes = new ArrayList<Replacement>();
        for (Replacement file : files.values()) {
            String source = file.source(project);
            changes.add(new Replacement(file.module(), file.type(), source, inject(file.type(), source, bugs)));
        }
        return changes;
    }

    private static String inject(String type, String source, List<Mistake> bugs) throws IOException {
        List<String> correct = splitAtBodies(source);
        var injected = new ArrayList<>(correct);
        for (Mistake bug : bugs) {
            String changed = source;
            for (Replacement change : bug.changes()) {
                changed = change.type().equals(type) ? change.applyTo(changed) : changed;
            }
            List<String> wrong = changed.equals(source) ? correct : splitAtBodies(changed);
            for (int i = 0; i < correct.size(); i++) {
                if (wrong.get(i).equals(correct.get(i))) {
                    continue;
                }
                if (i % 2 == 0) {
                    throw new IllegalStateException(bug.id() + " changes " + type + " outside of a method's body");
                }
                injected.set(
                        i,
                        "{ if (%s.isInjected(\"%s\")) %s else %s }"
                                .formatted(Page.class.getName(), bug.id(), wrong.get(i), injected.get(i)));
            }
        }
        return String.join("", injected);
    }

    /** The source in pieces. Those at odd positions are the bodies of methods, with their braces. */
    private static List<String> splitAtBodies(String source) throws IOException {
        var file = new SimpleJavaFileObject(URI.create("memory:/Source.java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }
        };
        var task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none"), null, List.of(file));
        var unit = task.parse().iterator().next();
        var positions = Trees.instance(task).getSourcePositions();
        var cuts = new ArrayList<>(List.of(0));
        new TreeScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
                if (method.getBody() != null) {
                    cuts.add((int) positions.getStartPosition(unit, method.getBody()));
                    cuts.add((int) positions.getEndPosition(unit, method.getBody()));
                }
                return null;
            }
        }.scan(unit, null);
        cuts.add(source.length());
        var pieces = new ArrayList<String>();
        for (int i = 1; i < cuts.size(); i++) {
            pieces.add(source.substring(cuts.get(i - 1), cuts.get(i)));
        }
        return pieces;
    }
}
