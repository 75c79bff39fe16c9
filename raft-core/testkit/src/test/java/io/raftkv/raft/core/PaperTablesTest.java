package io.raftkv.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables in the README of the core link each line of the paper's figures to the code, and the code exists. */
class PaperTablesTest {

    private static final Path TABLES = Path.of("../src/main/java/io/raftkv/raft/core/README.md");
    private static final Pattern LINK = Pattern.compile("\\[`([\\w.]+)`]\\((?:\\.\\./([\\w/]+)/)?(\\w+)\\.java\\)");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (.*?) \\| (.*) \\|$");

    private static final List<String> FIGURE_2 = List.of(
            "State: currentTerm",
            "State: votedFor",
            "State: log[]",
            "State: commitIndex",
            "State: lastApplied",
            "State: nextIndex[]",
            "State: matchIndex[]",
            "State: on stable storage before responding",
            "AppendEntries, arguments",
            "AppendEntries, results",
            "AppendEntries, receiver 1.",
            "AppendEntries, receiver 2.",
            "AppendEntries, receiver 3.",
            "AppendEntries, receiver 4.",
            "AppendEntries, receiver 5.",
            "RequestVote, arguments",
            "RequestVote, results",
            "RequestVote, receiver 1.",
            "RequestVote, receiver 2.",
            "All servers: commitIndex > lastApplied",
            "All servers: term T > currentTerm",
            "Followers: respond to RPCs",
            "Followers: election timeout",
            "Candidates: on conversion",
            "Candidates: majority of votes",
            "Candidates: AppendEntries from new leader",
            "Candidates: election timeout",
            "Leaders: upon election",
            "Leaders: heartbeats",
            "Leaders: command from client",
            "Leaders: last log index ≥ nextIndex",
            "Leaders: success",
            "Leaders: log inconsistency",
            "Leaders: N > commitIndex");

    private static final List<String> FIGURE_13 = List.of(
            "InstallSnapshot, arguments",
            "InstallSnapshot, results",
            "InstallSnapshot, receiver 1.",
            "InstallSnapshot, receiver 2.",
            "InstallSnapshot, receiver 3.",
            "InstallSnapshot, receiver 4.",
            "InstallSnapshot, receiver 5.",
            "InstallSnapshot, receiver 6.",
            "InstallSnapshot, receiver 7.",
            "InstallSnapshot, receiver 8.");

    private static final List<String> FIGURE_3 = List.of(
            "Election Safety", "Leader Append-Only", "Log Matching", "Leader Completeness", "State Machine Safety");

    @Test
    void everyLineOfFigures2And3And13HasItsRow() throws IOException {
        List<String> lines = rows().map(row -> row.group(1)).toList();
        assertThat(lines)
                .containsAll(FIGURE_2)
                .containsAll(FIGURE_3)
                .containsAll(FIGURE_13)
                .doesNotHaveDuplicates();
    }

    @Test
    void everyRowLeadsToTheCode() throws IOException {
        assertThat(rows().map(row -> row.group(2)).filter(here -> !here.equals("here") && !here.endsWith("| here")))
                .allMatch(here -> LINK.matcher(here).find());
    }

    @Test
    void everyLinkLeadsToAClassAndAMemberThatExist() throws IOException {
        List<MatchResult> links =
                LINK.matcher(Files.readString(TABLES)).results().toList();
        assertThat(links).hasSizeGreaterThan(FIGURE_2.size());
        assertThat(links.stream().filter(link -> !exists(link)))
                .extracting(MatchResult::group)
                .isEmpty();
    }

    @Test
    void linkToWhatDoesNotExistIsRecognised() {
        assertThat(exists("io.raftkv.raft.core", "Effects.Write.Reset")).isTrue();
        assertThat(exists("io.raftkv.raft.core", "Peer.matchIndex")).isTrue(); // private
        assertThat(exists("io.raftkv.raft.core", "Peer.matchindex")).isFalse();
        assertThat(exists("io.raftkv.raft.core", "Pear.matchIndex")).isFalse();
        assertThat(exists("io.raftkv.raft.core", "Pear")).isFalse();
    }

    private static Stream<MatchResult> rows() throws IOException {
        return ROW.matcher(Files.readString(TABLES)).results();
    }

    private static boolean exists(MatchResult link) {
        String packageName = "io.raftkv.raft."
                + (link.group(2) == null ? "core" : link.group(2).replace('/', '.'));
        return link.group(1).split("\\.")[0].equals(link.group(3)) && exists(packageName, link.group(1));
    }

    /** Whether there is a class of this name, or a member if the last part begins with a small letter. */
    private static boolean exists(String packageName, String name) {
        int dot = name.lastIndexOf('.');
        boolean isMember = Character.isLowerCase(name.charAt(dot + 1));
        String className = packageName + "." + (isMember ? name.substring(0, dot) : name).replace('.', '$');
        return classNamed(className)
                .anyMatch(type -> !isMember || members(type).anyMatch(name.substring(dot + 1)::equals));
    }

    private static Stream<String> members(Class<?> type) {
        var members = new ArrayList<Member>(Arrays.asList(type.getDeclaredMethods()));
        members.addAll(Arrays.asList(type.getDeclaredFields()));
        return members.stream().map(Member::getName);
    }

    private static Stream<Class<?>> classNamed(String name) {
        try {
            return Stream.of(Class.forName(name));
        } catch (ClassNotFoundException e) {
            return Stream.empty();
        }
    }
}
