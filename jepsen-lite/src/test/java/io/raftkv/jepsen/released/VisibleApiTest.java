package io.raftkv.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.KvClient;
import io.raftkv.client.ctl.SimilarWord;
import io.raftkv.common.Backoff;
import io.raftkv.common.Internal;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.node.RaftNode;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Keeps in step the first page of each library's Javadoc, its groups of packages, and the marks {@link Internal}. A type is
 * visible if that page names it or its package, or if a visible type names it in a public signature and it has no mark.
 */
class VisibleApiTest {

    private static final int MOST_TYPES_ON_THE_FIRST_PAGE = 35;
    private static final Pattern LINK = Pattern.compile("\\{@link ([\\w.]+)");
    private static final Pattern OWN_NAME = Pattern.compile("io\\.raftkv\\.[\\w.$]*\\w");
    private static final Pattern GROUP = Pattern.compile("<title>(\\w+)</title>\\s*<packages>([^<]*)</packages>");

    enum Library {
        RAFT_CORE("raft-core", RaftNode.class),
        KV_CLIENT("kv-client", KvClient.class),
        JEPSEN_LITE("jepsen-lite", TestSpec.class);

        private final Path directory;
        private final List<Class<?>> publicTypes;

        Library(String directory, Class<?> member) {
            this.directory = Path.of("..", directory);
            this.publicTypes = ModuleClasses.of(member).stream()
                    .filter(type -> PublicClasses.isPublic(type) && !PublicClasses.isGenerated(type))
                    .toList();
        }

        /** The types and packages on the first page. */
        List<String> links() throws IOException {
            return found(LINK, Files.readString(directory.resolve("src/main/javadoc/overview.html")), 1)
                    .toList();
        }

        List<Class<?>> typesOnTheFirstPage() throws IOException {
            var links = links();
            return publicTypes.stream()
                    .filter(type -> links.contains(type.getName()) || links.contains(type.getPackageName()))
                    .toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void firstPageNamesFewTypesAndNoInternalOne(Library library) throws IOException {
        var names = library.publicTypes.stream().flatMap(type -> Stream.of(type.getName(), type.getPackageName()));

        assertThat(library.links())
                .isNotEmpty()
                .hasSizeLessThanOrEqualTo(MOST_TYPES_ON_THE_FIRST_PAGE)
                .isSubsetOf(names.toList());
        assertThat(library.typesOnTheFirstPage())
                .filteredOn(PublicClasses::isInternal)
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void everyPublicTypeIsVisibleOrInternal(Library library) throws IOException {
        var visible = namedByVisibleTypes();

        assertThat(library.publicTypes.stream()
                        .filter(type -> !visible.contains(type) && !PublicClasses.isInternal(type))
                        .filter(type -> type.getEnclosingClass() == null)
                        .map(Class::getName))
                .as("mark these or their packages @Internal, or name them in src/main/javadoc/overview.html")
                .isEmpty();
    }

    /** The next release would freeze the signature, and so the type. */
    @Test
    void noVisibleTypeNamesOneThatMayChange() throws IOException {
        assertThat(namedByVisibleTypes())
                .filteredOn(type -> !PublicClasses.isOffered(type))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void javadocGroupsEachPackageAsItIsMarked(Library library) throws IOException {
        var groups = new HashMap<String, String>();
        GROUP.matcher(Files.readString(library.directory.resolve("pom.xml")))
                .results()
                .forEach(group ->
                        Stream.of(group.group(2).split(":")).forEach(name -> groups.put(name.strip(), group.group(1))));

        assertThat(library.publicTypes.stream().map(Class::getPackage).distinct())
                .filteredOn(each -> each.isAnnotationPresent(Internal.class)
                        != groups.getOrDefault(each.getName(), "Internal").equals("Internal"))
                .as("a package is either marked @Internal, or named in another group in pom.xml")
                .isEmpty();
    }

    @Test
    void internalTypeIsFrozenOnlyIfItWasReleased() {
        var released = SimilarWord.class;
        assertThat(List.<Class<?>>of(
                        released, Backoff.class, PublicExamples.Marked.class, PublicExamples.Marked.Nested.class))
                .allMatch(PublicClasses::isPublic)
                .allMatch(PublicClasses::isInternal);

        var offer = PublicClasses.of(List.of(
                released,
                Backoff.class,
                PublicExamples.Marked.class,
                PublicExamples.Marked.Nested.class,
                PublicExamples.Unmarked.class));

        assertThat(offer.print())
                .containsExactly(
                        released.getName(),
                        "  static to(String, Collection<String>): Optional<String>",
                        PublicExamples.Unmarked.class.getName(),
                        "  new()");
    }

    /** Maven gives users only the dependencies that have no scope and are not optional. */
    @Test
    void eachLibraryBringsTheModulesThatWereSplitOffIt() throws IOException {
        for (var part : ModuleClasses.PARTS) {
            assertThat(Files.readString(Path.of("..", part.whole(), "pom.xml")))
                    .containsPattern("<artifactId>" + part.artifact() + "</artifactId>\\s*</dependency>");
        }
    }

    /** The visible types, and the internal ones in their signatures. */
    private static Set<Class<?>> namedByVisibleTypes() throws IOException {
        Map<String, Class<?>> byName = Stream.of(Library.values())
                .flatMap(library -> library.publicTypes.stream())
                .collect(Collectors.toMap(Class::getName, type -> type));
        var open = new ArrayDeque<Class<?>>();
        for (var library : Library.values()) {
            open.addAll(library.typesOnTheFirstPage());
        }
        var named = new LinkedHashSet<Class<?>>();
        while (!open.isEmpty()) {
            Class<?> type = open.remove();
            if (named.add(type) && !PublicClasses.isInternal(type)) {
                found(OWN_NAME, signaturesOf(type), 0)
                        .map(byName::get)
                        .filter(Objects::nonNull)
                        .forEach(open::add);
            }
        }
        return named;
    }

    private static String signaturesOf(Class<?> type) {
        var parts = new ArrayList<String>(List.of(type.getNestHost().getName()));
        Stream.of(type.getClasses())
                .filter(nested -> !PublicClasses.isInternal(nested))
                .map(Class::getName)
                .forEach(parts::add);
        Stream.of(type.getFields()).map(Field::toGenericString).forEach(parts::add);
        Stream.<Executable>concat(Stream.of(type.getMethods()), Stream.of(type.getConstructors()))
                .map(Executable::toGenericString)
                .forEach(parts::add);
        Stream.concat(Stream.of(type.getGenericInterfaces()), Stream.ofNullable(type.getGenericSuperclass()))
                .map(Type::getTypeName)
                .forEach(parts::add);
        return String.join(" ", parts);
    }

    private static Stream<String> found(Pattern pattern, String text, int group) {
        return pattern.matcher(text).results().map(match -> match.group(group));
    }
}
