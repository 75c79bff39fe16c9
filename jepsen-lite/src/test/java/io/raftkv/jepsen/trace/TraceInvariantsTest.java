package io.raftkv.jepsen.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Conclusion;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TraceInvariantsTest {

    @Test
    void termHasOneLeader() throws IOException {
        assertThat(violation(leader("a", 1, ""), leader("b", 1, "")))
                .isEqualTo("f:2: b breaks Election Safety: it leads term 1, but so does a (f:1)");
    }

    @Test
    void leaderOnlyAppends() throws IOException {
        assertThat(violation(leader("a", 1, "1x 1y"), leader("a", 1, "1x")))
                .isEqualTo(
                        "f:2: a breaks Leader Append-Only: it deletes entry 2 of term 1 (\"y\") while it leads term 1");
        assertThat(violation(leader("a", 2, "1x"), leader("a", 2, "2y"))).contains("replaces entry 1 of term 1");
    }

    @Test
    void entriesWithTheSameIndexAndTermHaveTheSameCommandAndPredecessor() throws IOException {
        assertThat(violation(leader("a", 1, "1x"), follower("b", 1, "1y")))
                .startsWith("f:2: b breaks Log Matching: it stores entry 1 of term 1 (\"y\"), but a (f:1)");
        assertThat(violation(leader("a", 3, "1x 3z"), follower("b", 3, "2y 3z")))
                .contains("b breaks Log Matching", "after an entry of term 2");
    }

    @Test
    void laterLeaderHasEachCommittedEntryWhicheverLineComesFirst() throws IOException {
        String commit = committed(leader("a", 1, "1x"), 1);
        assertThat(violation(commit, leader("b", 2, ""))).startsWith("f:2: b breaks Leader Completeness");
        assertThat(violation(leader("b", 2, ""), commit)).startsWith("f:1: b breaks Leader Completeness");
    }

    @Test
    void indexHasOneCommittedEntry() throws IOException {
        String first = committed(follower("a", 2, "1x"), 1);
        assertThat(violation(first, committed(follower("b", 2, "2y"), 1))).contains("b breaks State Machine Safety");
        assertThat(violation(first, committed(follower("a", 2, "2y"), 1))).contains("a breaks State Machine Safety");
        assertThat(violation(first, compacted(follower("b", 2, ""), 1, 2))).contains("has a snapshot up to entry 1");
    }

    @Test
    void snapshotCommitsTheEntriesThatItReplaces() throws IOException {
        String first = committed(leader("a", 2, "2y"), 1);
        assertThat(violation(first, follower("b", 2, "1x 1z"), compacted(follower("b", 2, ""), 2, 1)))
                .startsWith("f:3: b breaks State Machine Safety: it commits entry 1 of term 1");
        // A snapshot from the leader discards a log that conflicts with it or ends before it.
        assertGood(first, follower("b", 2, "1x 1z"), compacted(follower("b", 2, ""), 2, 2));
        assertGood(first, follower("b", 2, "1x"), compacted(follower("b", 2, ""), 2, 2));
    }

    @Test
    void entriesThatAreKeptBehindASnapshotMustFollowIt() throws IOException {
        assertThat(violation(leader("a", 1, "1x 1y"), compacted(follower("a", 2, "1y"), 1, 2)))
                .startsWith("f:2: a breaks Log Matching: it stores entry 2 of term 1 (\"y\") after an entry of term 2");
    }

    @Test
    void snapshotCannotHideAnEntryOfALaterTermWhicheverLineComesFirst() throws IOException {
        String commit = committed(follower("a", 2, "2x"), 1);
        String snapshot = compacted(follower("b", 3, ""), 3, 1);
        assertThat(violation(commit, snapshot)).contains("b breaks State Machine Safety", "never fall");
        assertThat(violation(snapshot, commit)).contains("a breaks State Machine Safety", "never fall");
    }

    @Test
    void commandThatOnlySomeLinesHaveIsPointedOut() throws IOException {
        String without = follower("b", 1, "1x").replace("\"x\"", "null");
        assertThat(check(committed(leader("a", 1, "1x"), 1), without).notes())
                .singleElement()
                .asString()
                .startsWith("f:2: b has no command in entry 1");
    }

    @Test
    void deposedLeaderMayLackWhatALaterTermHasCommitted() throws IOException {
        assertGood(committed(leader("a", 4, "1x 4y"), 2), leader("b", 3, ""), leader("b", 3, "3z"));
    }

    @Test
    void crashMayUndoEntriesATermAndTheCommitIndex() throws IOException {
        assertGood(committed(leader("a", 1, "1x 1y"), 1), follower("a", 1, "1x"));
        assertGood(
                leader("b", 3, ""),
                committed(follower("a", 4, "2x"), 1),
                follower("a", 2, ""),
                committed(follower("a", 2, "2x"), 1));
    }

    @Test
    void snapshotReplacesEntriesWithoutDeletingThem() throws IOException {
        assertGood(
                committed(leader("a", 1, "1x 1y 1z"), 2),
                compacted(leader("a", 1, "1z"), 2, 1),
                compacted(leader("a", 1, ""), 3, 1),
                follower("b", 1, "1x"),
                compacted(leader("b", 2, "2w"), 3, 1),
                follower("a", 1, "1x 1y 1z"));
    }

    @Test
    void commandsAreComparedAsValuesAndOnlyIfBothAreRecorded() throws IOException {
        assertGood(
                leader("a", 1, "1x").replace("\"x\"", "{\"k\":1,\"v\":[]}"),
                follower("b", 1, "1x").replace("\"x\"", "{\"v\":null,\"k\":1.0}"),
                follower("c", 1, "1x").replace("\"x\"", "null"));
    }

    @Test
    void emptyBytesInACommandMayArriveAsNull() throws IOException {
        assertGood(
                leader("a", 1, "1x").replace("\"x\"", "{\"k\":1,\"v\":\"\"}"),
                follower("b", 1, "1x").replace("\"x\"", "{\"k\":1,\"v\":null}"));
    }

    @Test
    void secondRunIsCheckedByItselfOrPointedOut() throws IOException {
        String[] first = {leader("a", 1, "1x"), follower("a", 0, ""), leader("b", 1, "")};
        assertThat(check(first).notes()).singleElement().asString().contains("f:2: a falls back", "several runs");
        assertGood(first[0], "{\"servers\":[]}", first[1], first[2]);
    }

    @Test
    void whatWasNotTestedIsSaid() throws IOException {
        assertThat(check(follower("a", 1, "")).conclusion()).isEqualTo(Conclusion.UNKNOWN);
        assertThat(check(leader("a", 1, "")).notes()).singleElement().asString().contains("only one server");
        assertThat(check(leader("a", 1, "1x"), follower("b", 1, "1x")).notes())
                .singleElement()
                .asString()
                .contains("State Machine Safety were not tested");
    }

    @Test
    void nameCannotControlTheTerminal() throws IOException {
        assertThat(violation(leader("a", 1, ""), leader("\\u001b[2J\\n", 1, "")))
                .startsWith("f:2: \\u001b[2J\\u000a breaks");
    }

    private static String leader(String server, int term, String log) {
        return follower(server, term, log).replace("follower", "leader");
    }

    /** Each word of {@code log} is a term and a command. */
    private static String follower(String server, int term, String log) {
        String entries = Arrays.stream(log.split(" "))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> "{\"term\":%c,\"command\":\"%c\"}".formatted(entry.charAt(0), entry.charAt(1)))
                .collect(Collectors.joining(","));
        return "{\"server\":\"%s\",\"term\":%s,\"role\":\"follower\",\"log\":[%s]}".formatted(server, term, entries);
    }

    private static String committed(String step, int index) {
        return "{\"commitIndex\":" + index + "," + step.substring(1);
    }

    private static String compacted(String step, int index, int term) {
        return "{\"snapshot\":{\"index\":" + index + ",\"term\":" + term + "}," + step.substring(1);
    }

    private static RaftTrace.Result check(String... lines) throws IOException {
        return new RaftTrace().add("f", String.join("\n", lines)).check(Duration.ofDays(1));
    }

    private static String violation(String... lines) throws IOException {
        return check(lines).violation().orElseThrow().text();
    }

    private static void assertGood(String... lines) throws IOException {
        var result = check(lines);
        assertThat(result.violation().map(RaftTrace.Violation::text)).isEmpty();
        assertThat(result.conclusion()).isEqualTo(Conclusion.GOOD);
    }
}
