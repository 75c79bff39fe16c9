package io.raftkv.jepsen.selftest;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.common.Internal;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The API is what the first pages of the Javadoc name, and the types in its signatures. Everything else is {@link Internal}. */
class ApiTest {

    private static final List<String> LIBRARIES = List.of(
            "raft-core/common",
            "raft-core",
            "raft-core/testkit",
            "raft-core/course",
            "kv-client",
            "jepsen-lite/checker",
            "jepsen-lite/model-checker",
            "jepsen-lite",
            "jepsen-lite/lessons");

    private static final Pattern LINK = Pattern.compile("(?<=\\{@link )[\\w.]+");

    /** Without the generated classes and the server's, which a test of the server cannot do without. */
    private static final Pattern OWN_TYPE =
            Pattern.compile("io\\.raftkv\\.(?!client\\.proto|server)[a-z0-9.]+[A-Z][\\w$]*");

    private static final List<Path> sources = new ArrayList<>();
    private static final List<Class<?>> topLevelTypes = new ArrayList<>();
    private static final Set<Class<?>> api = new HashSet<>();

    @BeforeAll
    static void findTheApi() throws IOException {
        var links = new HashSet<String>();
        for (String library : LIBRARIES) {
            Path root = Path.of("../..", library, "src/main/java");
            try (var files = Files.walk(root)) {
                for (Path file : files.filter(
                                each -> each.getFileName().toString().matches("\\w+\\.java"))
                        .toList()) {
                    sources.add(file);
                    topLevelTypes.add(load(root.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replaceAll("[/\\\\]", ".")));
                }
            }
            Path overview = root.resolveSibling("javadoc/overview.html");
            if (Files.exists(overview)) {
                found(LINK, Files.readString(overview)).forEach(links::add);
            }
        }
        var open = new ArrayDeque<Class<?>>();
        topLevelTypes.stream()
                .filter(type ->
                        links.contains(type.getName()) || (links.contains(type.getPackageName()) && isOffered(type)))
                .forEach(open::add);
        while (!open.isEmpty()) {
            Class<?> type = open.remove();
            if (api.add(type) && isOffered(type)) {
                found(OWN_TYPE, signaturesOf(type)).map(ApiTest::load).forEach(open::add);
            }
        }
    }

    @Test
    void apiNamesNoInternalType() {
        assertThat(api).isNotEmpty().filteredOn(type -> !isOffered(type)).isEmpty();
    }

    @Test
    void everyOtherPublicTypeIsInternal() {
        assertThat(topLevelTypes)
                .filteredOn(type -> isOffered(type) && !api.contains(type))
                .as("move these to an internal package, or name them in src/main/javadoc/overview.html")
                .isEmpty();
    }

    @Test
    void javadocHidesWhatIsInternal() {
        assertThat(sources)
                .allSatisfy(file -> assertThat(file)
                        .content()
                        .doesNotContainPattern("(?<!@hidden\\s{1,12}\\*/\\s{1,12}(@\\w{1,30}\\s{1,12})?)@Internal\\s"));
    }

    private static boolean isOffered(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && !type.isAnnotationPresent(Internal.class)
                && !type.getPackage().isAnnotationPresent(Internal.class)
                && (type.getEnclosingClass() == null || isOffered(type.getEnclosingClass()));
    }

    private static boolean isOffered(Member member) {
        return (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                && !member.isSynthetic()
                && !((AnnotatedElement) member).isAnnotationPresent(Internal.class);
    }

    private static String signaturesOf(Class<?> type) {
        var parts = new ArrayList<>(List.of(type.getNestHost().getName()));
        Stream.of(type.getClasses())
                .filter(ApiTest::isOffered)
                .map(Class::getName)
                .forEach(parts::add);
        Stream.of(type.getDeclaredFields())
                .filter(ApiTest::isOffered)
                .map(Field::toGenericString)
                .forEach(parts::add);
        Stream.<Executable>concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
                .filter(ApiTest::isOffered)
                .map(Executable::toGenericString)
                .forEach(parts::add);
        Stream.concat(Stream.of(type.getGenericInterfaces()), Stream.ofNullable(type.getGenericSuperclass()))
                .map(Type::getTypeName)
                .forEach(parts::add);
        return String.join(" ", parts);
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group());
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, ApiTest.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }
}
