import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import com.sun.source.util.JavacTask;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.tools.ToolProvider;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Node;

/**
 * Brings the jars of an earlier Maven build up to date: compiles the changed sources, and the users of every class whose
 * signatures or constants have changed. The jars are the only state, so Maven may run at any time in between.
 *
 * <p>Arguments: the project's directory, then the jar of the module to run. Exits with 0 if the jars are up to date, with
 * 3 if the sources do not compile, and with any other code if Maven must do the work.
 *
 * <p>A "unit" is a source file with all its classes, named like {@code io/raftkv/raft/core/Raft}.
 */
final class Recompile {

    private static final int DOES_NOT_COMPILE = 3;
    private static final int NEEDS_MAVEN = 4;

    /** The jars get this time, so that a file saved during the compilation counts as changed. */
    private static final FileTime START = FileTime.fromMillis(System.currentTimeMillis());

    private final Path root;
    private final Path jar;
    private final Path module;
    private final Path work;
    private final Node pom;
    private final FileTime built;
    private final List<Path> libraries;
    private final List<Path> sourceRoots = new ArrayList<>();

    /** The libraries that are copies of other modules' jars, each with its original. */
    private final Map<Path, Path> originals = new TreeMap<>();

    private Recompile(Path root, Path jar) throws Exception {
        this.root = root;
        this.jar = jar;
        this.module = jar.getParent().getParent();
        this.work = jar.resolveSibling("recompile");
        this.pom = pomOf(module);
        this.built = Files.getLastModifiedTime(jar);
        this.libraries = files(jar.resolveSibling("lib"));
        sourceRoots.add(module.resolve("src/main/java"));
        texts(pom, "build/plugins/plugin/executions/execution/configuration/sources/source")
                .forEach(further -> sourceRoots.add(module.resolve(further)));
        for (String other : texts(pomOf(root), "modules/module")) {
            String name = texts(pomOf(root.resolve(other)), "artifactId").getFirst();
            for (Path library : libraries) {
                if (library.getFileName().toString().matches(Pattern.quote(name) + "-\\d.*\\.jar")) {
                    originals.put(library, root.resolve(other + "/target").resolve(library.getFileName()));
                }
            }
        }
    }

    public static void main(String[] arguments) {
        try {
            new Recompile(Path.of(arguments[0]), Path.of(arguments[1])).updateWithUsedModules();
        } catch (Exception doubt) {
            System.err.println(
                    "Maven is needed: " + (doubt instanceof IllegalStateException ? doubt.getMessage() : doubt));
            System.exit(NEEDS_MAVEN);
        }
    }

    private void updateWithUsedModules() throws Exception {
        var modules = new ArrayList<Recompile>();
        addAfterUsedModules(modules);
        requireUnchanged(root.resolve("pom.xml"));
        for (var each : modules) {
            requireUnchanged(each.module.resolve("pom.xml"));
            requireUnchanged(each.module.resolve("src/main/protobuf"));
        }
        for (var each : modules) {
            each.update();
        }
        Files.setLastModifiedTime(jar, START);
    }

    /** Goes through each used module, because this one may exclude some of their libraries. */
    private void addAfterUsedModules(List<Recompile> modules) throws Exception {
        for (Path original : originals.values()) {
            if (modules.stream().noneMatch(each -> each.jar.equals(original))) {
                new Recompile(root, original).addAfterUsedModules(modules);
            }
        }
        modules.add(this);
    }

    /** Sets the jar's time last, so that an interrupted update is repeated. */
    private void update() throws Exception {
        var entries = checksums(jar).keySet();
        var stale = changedUnits(entries);
        var outdatedCopies = new ArrayList<Path>();
        for (Path copy : originals.keySet()) {
            if (Files.mismatch(copy, originals.get(copy)) >= 0) {
                outdatedCopies.add(copy);
                stale.addAll(usersOf(changedInterfacesOfLibrary(copy)));
            }
        }
        Path draft = Files.copy(jar, Files.createDirectories(work).resolve("draft.jar"), REPLACE_EXISTING);
        boolean hasNewResources = copyResources(draft, entries);
        if (stale.isEmpty() && outdatedCopies.isEmpty() && !hasNewResources) {
            return;
        }
        for (boolean hasMore = !stale.isEmpty(); hasMore; ) {
            compile(stale, draft);
            hasMore = stale.addAll(usersOf(changedInterfaces(stale, draft)));
        }
        Files.move(Files.setLastModifiedTime(draft, built), jar, ATOMIC_MOVE);
        for (Path copy : outdatedCopies) {
            Files.move(Files.copy(originals.get(copy), draft), copy, ATOMIC_MOVE);
        }
        Files.setLastModifiedTime(jar, START);
    }

    // What has changed.

    /** The units that are new, changed or deleted. */
    private Set<String> changedUnits(Set<String> entries) throws IOException {
        var changed = unitsOf(entries);
        for (Path sources : sourceRoots) {
            for (Path file : files(sources)) {
                String name = sources.relativize(file).toString();
                if (name.matches("[^.-]+\\.java")) { // neither a package-info nor an editor's hidden file
                    String unit = name.replace(".java", "");
                    if (!changed.remove(unit) || isChanged(file)) {
                        changed.add(unit);
                    }
                }
            }
        }
        var generated = files(jar.resolveSibling("generated-sources"));
        changed.removeIf(unit -> generated.stream().anyMatch(file -> file.endsWith(unit + ".java")));
        return changed;
    }

    /** Unlike the time of modification, the ctime also shows that an older file was moved back into place. */
    private boolean isChanged(Path file) throws IOException {
        return ((FileTime) Files.getAttribute(file, "unix:ctime")).compareTo(built) > 0;
    }

    private void requireUnchanged(Path fileOrDirectory) throws IOException {
        for (Path path : tree(fileOrDirectory)) {
            if (isChanged(path)) {
                throw new IllegalStateException(root.relativize(path) + " has changed");
            }
        }
    }

    private Set<String> changedInterfacesOfLibrary(Path copy) throws IOException {
        var before = checksums(copy);
        var now = checksums(originals.get(copy));
        var all = new TreeSet<>(before.keySet());
        all.addAll(now.keySet());
        var different = new TreeSet<>(all);
        different.removeIf(name -> before.containsKey(name) && before.get(name).equals(now.get(name)));
        // A class with the same bytes as before may inherit a change.
        return changedInterfaces(unitsOf(different), jar).isEmpty() ? Set.of() : changedInterfaces(unitsOf(all), jar);
    }

    /** Those of the units that look different to other classes than they did in the last build. */
    private Set<String> changedInterfaces(Set<String> units, Path newJar) throws IOException {
        var changed = new TreeSet<>(units);
        if (!units.isEmpty()) {
            var before = interfaces(units, classPath(jar, Map.of()));
            var now = interfaces(units, classPath(newJar, originals));
            changed.removeIf(unit -> before.get(unit).equals(now.get(unit)));
        }
        return changed;
    }

    private static Map<String, String> interfaces(Set<String> units, String classPath) throws IOException {
        var compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            var options = List.of("-proc:none", "-sourcepath", "", "-cp", classPath);
            var elements =
                    ((JavacTask) compiler.getTask(null, files, warning -> {}, options, null, null)).getElements();
            var interfaces = new HashMap<String, String>();
            for (String unit : units) {
                var type = elements.getTypeElement(unit.replace('/', '.'));
                var text = new StringBuilder();
                if (type != null) {
                    describe(type, new TreeSet<>(), text);
                }
                interfaces.put(unit, text.toString());
            }
            return interfaces;
        }
    }

    /** Appends everything about an element that the compilation of another file can depend on, inherited or not. */
    private static void describe(Element element, Set<String> described, StringBuilder text) {
        text.append(List.of(element.getKind(), element.getModifiers(), element, element.asType()));
        text.append(element.getAnnotationMirrors());
        if (element instanceof VariableElement field) {
            text.append(field.getConstantValue());
        } else if (element instanceof ExecutableElement method) {
            text.append(method.getThrownTypes()).append(method.getDefaultValue());
            method.getTypeParameters().forEach(parameter -> text.append(parameter.getBounds()));
        } else if (element instanceof TypeElement type
                && !type.toString().startsWith("java.")
                && described.add(type.toString())) {
            text.append(type.getPermittedSubclasses());
            type.getTypeParameters().forEach(parameter -> text.append(parameter.getBounds()));
            var supertypes = new ArrayList<TypeMirror>(type.getInterfaces());
            supertypes.add(type.getSuperclass());
            for (var supertype : supertypes) {
                if (supertype instanceof DeclaredType declared) {
                    describe(declared.asElement(), described, text.append(declared));
                }
            }
            for (var member : type.getEnclosedElements()) {
                if (!member.getModifiers().contains(Modifier.PRIVATE)) {
                    describe(member, described, text);
                }
            }
        }
    }

    /**
     * The units of this module that may use one of these. A class file names the types of all expressions, but an import
     * or an inlined constant may appear only in the source, which then names the class and its package.
     */
    private Set<String> usersOf(Set<String> used) throws IOException {
        var users = new TreeSet<String>();
        if (used.isEmpty()) {
            return users;
        }
        try (var zip = new ZipFile(jar.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                String unit = unitOf(entry.getName());
                if (entry.getName().endsWith(".class") && Files.exists(source(unit))) {
                    String bytes = new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1);
                    String text = Files.readString(source(unit), ISO_8859_1);
                    if (used.stream().anyMatch(other -> hasWord(bytes, other) || mentions(text, other))) {
                        users.add(unit);
                    }
                }
            }
        }
        return users;
    }

    private static boolean mentions(String source, String unit) {
        int slash = unit.lastIndexOf('/');
        return source.contains(unit.substring(0, Math.max(slash, 0)).replace('/', '.'))
                && hasWord(source, unit.substring(slash + 1));
    }

    private static boolean hasWord(String text, String word) {
        return text.contains(word)
                && Pattern.compile(Pattern.quote(word) + "(?!\\w)")
                        .matcher(text)
                        .find();
    }

    // The new jar.

    private void compile(Set<String> units, Path draft) throws Exception {
        String settings = Files.readString(module.resolve("pom.xml"));
        if (settings.contains("<annotationProcessorPaths") || settings.contains("<compileSourceRoots")) {
            throw new IllegalStateException(root.relativize(module) + " has an annotation processor or other sources");
        }
        Path classes = work.resolve("classes");
        for (Path old : files(classes)) {
            Files.delete(old);
        }
        try (var zip = FileSystems.newFileSystem(draft)) {
            for (String name : checksums(draft).keySet()) {
                if (name.endsWith(".class") && units.contains(unitOf(name))) {
                    Files.delete(zip.getPath(name));
                }
            }
        }
        String release = texts(pomOf(root), "properties/maven.compiler.release").getFirst();
        var arguments =
                new ArrayList<>(List.of("-g", "-encoding", "UTF-8", "-proc:none", "-Xlint:all,-path,-classfile"));
        arguments.addAll(List.of("-Werror", "--release", release, "-sourcepath", ""));
        arguments.addAll(List.of("-cp", classPath(draft, originals), "-d", classes.toString()));
        var sources = units.stream()
                .map(this::source)
                .filter(Files::exists)
                .map(Path::toString)
                .toList();
        if (arguments.addAll(sources)) {
            var errors = new ByteArrayOutputStream();
            int result = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
            // Such libraries are not among the copies. Without them, correct sources fail, too.
            if (result != 0 && texts(pom, "dependencies/dependency/scope").contains("provided")) {
                throw new IllegalStateException(root.relativize(module) + " may need a library that only Maven has");
            }
            errors.writeTo(System.err);
            if (result != 0) {
                System.exit(result == 1 ? DOES_NOT_COMPILE : NEEDS_MAVEN);
            }
        }
        try (var zip = FileSystems.newFileSystem(draft)) {
            for (Path file : files(classes)) {
                write(zip.getPath("/" + classes.relativize(file)), Files.readAllBytes(file));
            }
        }
    }

    /** Makes the draft's resources those that the pom describes. Returns whether that changes anything. */
    private boolean copyResources(Path draft, Set<String> entries) throws Exception {
        var obsolete = new TreeSet<>(entries);
        obsolete.removeIf(name -> name.matches("META-INF/.*|.*(/|\\.class|\\.proto)"));
        boolean isChanged = false;
        try (var zip = FileSystems.newFileSystem(draft)) {
            for (var resource : resources()) {
                obsolete.remove(resource.name());
                Path entry = zip.getPath("/" + resource.name());
                isChanged |= write(
                        entry,
                        resource.isFiltered() ? filter(resource.file(), entry) : Files.readAllBytes(resource.file()));
            }
            for (String name : obsolete) {
                Files.delete(zip.getPath(name));
            }
        }
        return isChanged || !obsolete.isEmpty();
    }

    private record Resource(String name, Path file, boolean isFiltered) {}

    private List<Resource> resources() throws IOException {
        var resources = new ArrayList<Resource>();
        var declared = nodes(pom, "build/resources/resource");
        declared.addAll(nodes(pom, "build/plugins/plugin/executions/execution/configuration/resources/resource"));
        // A node without any of these settings stands for Maven's defaults.
        for (Node node : declared.isEmpty() ? List.of(pom) : declared) {
            Path directory = module.resolve(text(node, "directory", "src/main/resources"));
            var includes = texts(node, "includes/include");
            if (directory.toString().contains("${")) {
                throw new IllegalStateException(root.relativize(directory) + " depends on a property");
            }
            for (Path file : files(directory)) {
                Path name = directory.relativize(file);
                if ((includes.isEmpty() || matches(includes, name))
                        && !matches(texts(node, "excludes/exclude"), name)) {
                    String entry =
                            Path.of(text(node, "targetPath", "")).resolve(name).toString();
                    resources.add(new Resource(
                            entry, file, text(node, "filtering", "").equals("true")));
                }
            }
        }
        return resources;
    }

    private static boolean matches(List<String> patterns, Path name) {
        return patterns.stream()
                .anyMatch(pattern -> name.getFileSystem()
                        .getPathMatcher("glob:" + pattern.replace("**/", "{,**/}"))
                        .matches(name));
    }

    /** Of the values that Maven has filled in, only those from git can change while the poms stay the same. */
    private byte[] filter(Path template, Path filled) throws Exception {
        requireUnchanged(template);
        var ofGit = Map.of(
                "${raftkv.commit}", "git describe --always --dirty --abbrev=12 --exclude=*",
                "${raftkv.commit.count}", "git rev-list --count HEAD",
                "${raftkv.commit.shallow}", "git rev-parse --is-shallow-repository");
        String[] lines = Files.readString(filled).split("\n", -1);
        String[] templates = Files.readString(template).split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            for (var value : ofGit.entrySet()) {
                if (templates[i].contains(value.getKey()) && Files.exists(root.resolve(".git"))) {
                    var git = new ProcessBuilder(value.getValue().split(" "));
                    byte[] printed = git.directory(root.toFile())
                            .start()
                            .getInputStream()
                            .readAllBytes();
                    lines[i] = templates[i].replace(value.getKey(), new String(printed, UTF_8).strip());
                }
            }
        }
        return String.join("\n", lines).getBytes(UTF_8);
    }

    /** Returns whether the content is new. */
    private static boolean write(Path entry, byte[] content) throws IOException {
        if (Files.exists(entry) && Arrays.equals(Files.readAllBytes(entry), content)) {
            return false;
        }
        Files.createDirectories(entry.getParent());
        Files.write(entry, content);
        return true;
    }

    // Files, jars and poms.

    private Path source(String unit) {
        var places =
                sourceRoots.stream().map(top -> top.resolve(unit + ".java")).toList();
        return places.stream().filter(Files::exists).findFirst().orElse(places.getFirst());
    }

    private String classPath(Path own, Map<Path, Path> replacements) {
        var path = new StringBuilder(own.toString());
        libraries.forEach(
                library -> path.append(File.pathSeparator).append(replacements.getOrDefault(library, library)));
        return path.toString();
    }

    private static String unitOf(String entry) {
        return entry.split("\\.")[0].split("\\$")[0];
    }

    private static Set<String> unitsOf(Set<String> entries) {
        var units = new TreeSet<String>();
        entries.stream()
                .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
                .forEach(name -> units.add(unitOf(name)));
        return units;
    }

    private static Map<String, Long> checksums(Path jar) throws IOException {
        var checksums = new HashMap<String, Long>();
        try (var zip = new ZipFile(jar.toFile())) {
            zip.stream().forEach(entry -> checksums.put(entry.getName(), entry.getCrc()));
        }
        return checksums;
    }

    private static List<Path> files(Path directory) throws IOException {
        return tree(directory).stream().filter(Files::isRegularFile).toList();
    }

    private static List<Path> tree(Path top) throws IOException {
        if (!Files.exists(top)) {
            return List.of();
        }
        try (var paths = Files.walk(top)) {
            return paths.sorted().toList();
        }
    }

    private static Node pomOf(Path module) throws Exception {
        var parser = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder();
        return parser.parse(module.resolve("pom.xml").toFile()).getDocumentElement();
    }

    private static List<Node> nodes(Node parent, String path) {
        String[] firstAndRest = path.split("/", 2);
        var found = new ArrayList<Node>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child.getNodeName().equals(firstAndRest[0])) {
                found.addAll(firstAndRest.length == 1 ? List.of(child) : nodes(child, firstAndRest[1]));
            }
        }
        return found;
    }

    private static List<String> texts(Node parent, String path) {
        return nodes(parent, path).stream()
                .map(node -> node.getTextContent().strip())
                .toList();
    }

    private static String text(Node parent, String path, String otherwise) {
        return texts(parent, path).stream().findFirst().orElse(otherwise);
    }
}
