package io.raftkv.raft.mistake;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.DiagnosticCollector;
import javax.tools.DiagnosticListener;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** The classes of sources that were changed, compiled in memory against the class path of this program. */
public final class ChangedClasses {

    private final Map<String, String> sources = new LinkedHashMap<>();
    private final Map<String, byte[]> bytes;

    /**
     * Compiles the sources that {@code changes} touch, with all changes made.
     *
     * @param project the root directory of the project's sources
     * @throws IllegalStateException if a change does not fit its source or does not compile
     */
    public ChangedClasses(Path project, List<Replacement> changes) throws IOException {
        for (Replacement change : changes) {
            String source = sources.containsKey(change.type()) ? sources.get(change.type()) : change.source(project);
            sources.put(change.type(), change.applyTo(source));
        }
        this.bytes = sources.isEmpty() ? Map.of() : compile(sources);
    }

    /** The changed sources by the full names of their top-level classes. */
    public Map<String, String> sources() {
        return Collections.unmodifiableMap(sources);
    }

    /** The class files by the names of the classes, nested ones included. */
    public Map<String, byte[]> bytes() {
        return Collections.unmodifiableMap(bytes);
    }

    private static Map<String, byte[]> compile(Map<String, String> sources) throws IOException {
        var errors = new DiagnosticCollector<JavaFileObject>();
        var options = List.of("--release", "25", "-proc:none", "-nowarn", "-Xlint:none");
        var classes = compile(ToolProvider.getSystemJavaCompiler(), sources, options, errors);
        if (classes.isEmpty()) {
            throw new IllegalStateException("the injected bug does not compile: " + errors.getDiagnostics());
        }
        return classes;
    }

    /**
     * Compiles sources in memory.
     *
     * @param sources by the names of their top-level classes
     * @return the class files by the names of the classes; none if the compiler has reported an error
     */
    public static Map<String, byte[]> compile(
            JavaCompiler compiler,
            Map<String, String> sources,
            List<String> options,
            DiagnosticListener<JavaFileObject> errors)
            throws IOException {
        var units = sources.entrySet().stream()
                .map(source -> source(source.getKey(), source.getValue()))
                .toList();
        try (var output = new Output(compiler.getStandardFileManager(null, null, null))) {
            return compiler.getTask(null, output, errors, options, null, units).call() ? output.bytes() : Map.of();
        }
    }

    /** The source of a top-level class, in memory. */
    public static JavaFileObject source(String type, String text) {
        var name = URI.create("memory:/" + type.replace('.', '/') + ".java");
        return new SimpleJavaFileObject(name, JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }

    /** Keeps compiled classes in memory. */
    private static final class Output extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> written = new HashMap<>();

        Output(JavaFileManager standard) {
            super(standard);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            var bytes = new ByteArrayOutputStream();
            written.put(className, bytes);
            return new SimpleJavaFileObject(URI.create("memory:/" + className.replace('.', '/') + ".class"), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return bytes;
                }
            };
        }

        Map<String, byte[]> bytes() {
            var bytes = new HashMap<String, byte[]>();
            written.forEach((name, stream) -> bytes.put(name, stream.toByteArray()));
            return bytes;
        }
    }
}
