package io.raftkv.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A search for the field's word must find the code, so names and comments do not use private words in its place. */
class VocabularyTest {

    private static final Map<String, String> BETTER = Map.ofEntries(
            Map.entry("room", "free space, capacity, limit"),
            Map.entry("patience", "timeout"),
            Map.entry("mistakes?|plant|planted", "injected bug, mutant, error"),
            Map.entry("drills?", "scenario test"),
            Map.entry("founders?|founding", "initial member, bootstrap"),
            Map.entry("newcomers?", "joining member"),
            Map.entry("rights", "permissions"),
            Map.entry("authorities", "CAs"), // HTTP/2 has an authority, but only one
            Map.entry("struck|strikes?", "took effect"),
            Map.entry("objections?|excuses?", "problem, error, reason"),
            Map.entry("upkeep", "maintenance"),
            Map.entry("fates?|camera|retelling", "what it is"));

    /** Released names that are plain words, and where they may stand. The two constants are stored in the file {@code member}. */
    private static final Pattern RELEASED_WORDS = Pattern.compile(
            "(raft|lesson)\\.mistake|// the mistake|\\b(Mistakes?|[Rr]etelling|FOUNDER|NEWCOMER)\\b|\\bfounders\\(|[.#]patience|\\bexcuse\\(");

    private static final Set<String> WITH_RELEASED_PATIENCE = Set.of("NodeWorld.java", "Stage.java");

    /** The accessors that are generated for released wire fields. */
    private static final Pattern WIRE =
            Pattern.compile("(get|set|add|addAll)(Founders|Founding|RoomBytes|Excuse)(List|Count|Method)?");

    /** Programs may parse texts, and keys of scenarios are a part of recorded histories. */
    private static final Pattern STRING = Pattern.compile("\"\"\"(?s:.*?)\"\"\"|\"(?:[^\"\\\\\n]++|\\\\.)*+\"");

    private static final Pattern NAME = Pattern.compile("\\w+");
    private static final Pattern WORD = Pattern.compile("[A-Z]+(?![a-z])|[A-Z]?[a-z]+");

    @Test
    void mainSourcesUseNoPrivateWordOutsideReleasedNames() throws IOException {
        var released = new HashSet<String>();
        for (Path record : filesBelow(Path.of("src/test/resources/released"))) {
            all(NAME, Files.readString(record))
                    .filter(name -> all(WORD, name).count() > 1)
                    .forEach(released::add);
        }
        var places = new TreeMap<String, String>();
        for (Path file : filesBelow(Path.of(".."))) {
            if (file.toString().replace('\\', '/').matches(".*/src/main/java/io/raftkv/.*\\.java")) {
                String place = file.getFileName().toString();
                String text = RELEASED_WORDS
                        .matcher(STRING.matcher(Files.readString(file)).replaceAll(" "))
                        .replaceAll(" ");
                all(NAME, WITH_RELEASED_PATIENCE.contains(place) ? text.replace("patience", "") : text)
                        .forEach(name -> places.put(name, place));
            }
        }
        places.keySet()
                .removeIf(name -> released.contains(name) || WIRE.matcher(name).matches());

        assertThat(places).containsKey("ConsensusLoop");
        assertThat(places.keySet().stream()
                        .flatMap(name ->
                                betterThan(name).map(better -> places.get(name) + ": " + name + "; write " + better)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"hasRoomLeft, 1", "START_PATIENCE, 1", "MOST_KEYS, 1", "KvQuestions, 1", "headroom, 0", "atMost, 0"})
    void wordsAreFoundInsideNames(String name, int findings) {
        assertThat(betterThan(name)).hasSize(findings);
    }

    private static Stream<String> betterThan(String name) {
        if (name.startsWith("MOST_") || name.matches(".+Questions")) {
            return Stream.of(name.replace("MOST_", "MAX_").replace("Questions", "Generator"));
        }
        return all(WORD, name)
                .map(word -> word.toLowerCase(Locale.ROOT))
                .flatMap(word -> BETTER.keySet().stream().filter(word::matches).map(BETTER::get));
    }

    private static Stream<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group());
    }

    /** Skips the output of the build, which other modules may be changing. */
    private static List<Path> filesBelow(Path directory) throws IOException {
        var files = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(
                directory, entry -> !entry.getFileName().toString().matches("target|\\..*"))) {
            for (Path entry : entries) {
                files.addAll(Files.isDirectory(entry) ? filesBelow(entry) : List.of(entry));
            }
        }
        return files;
    }
}
