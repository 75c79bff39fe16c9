package io.raftkv.raft.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a debugger shows of a server and of the effects of its steps. */
class ReadableStateTest {

    private static final Message TIMEOUT = new TimeoutNow(1, 2, 1);
    private static final SnapshotMetadata SNAPSHOT = new SnapshotMetadata(new LogPosition(1, 1), Configuration.of(1L));

    /** Each kind of effect, by its name in the text. */
    private static final Map<String, Consumer<Effects>> EFFECTS = Map.of(
            "writes=[Truncate[fromIndex=3]]",
            effects -> effects.truncate(3),
            "messages=[" + TIMEOUT + "]",
            effects -> effects.send(TIMEOUT),
            "messagesWhenDurable=[",
            effects -> effects.send(new RequestVoteResponse(1, 2, 1, true)),
            "commitIndex=3",
            effects -> effects.committed(3),
            "grantedReads=[",
            effects -> effects.grantRead(7, 3),
            "refusals=[",
            effects -> effects.refuse(new Effects.Refused.ReadRefused(7, Refusal.NOT_LEADER)),
            "refusedTransfers=[",
            effects -> effects.refuseTransfer(2, Effects.RefusedTransfer.Reason.NOT_LEADER),
            "entriesToRead=[",
            effects -> effects.read(new Effects.ReadEntries(2, 1, 1, 1, 1)),
            "snapshotWanted",
            Effects::wantSnapshot,
            "snapshotsToSend=[",
            effects -> effects.sendSnapshot(new InstallSnapshot(1, 2, 1, SNAPSHOT)));

    @Test
    void programCanGiveWordsForItsServersAndCommands() {
        var at = new LogPosition(4, 2);
        var append = new AppendEntries(1, 2, 3, at, List.of(LogEntry.command(5, 3, 1, proposal("x"))), 4, 6);
        var vote = new RequestVote(1, 2, 3, at, RequestVote.Reason.ELECTION_TIMEOUT);
        var preVote = new PreVote(1, 2, 3, at);
        DebugText.use(Map.of(1L, "n1", 2L, "n2"), command -> "put " + (char) command.get());
        try {
            assertThat(append)
                    .hasToString(
                            "AppendEntries[from=n1, to=n2, term=3, prevLog=4/t2, entries=[5/t3 put x], leaderCommit=4, round=6]");
            assertThat(List.of(
                            append,
                            append.accepted(5),
                            append.rejected(at),
                            vote,
                            vote.granted(),
                            preVote,
                            preVote.granted(),
                            new ForwardedProposals(1, 2, 3, List.of())))
                    .allSatisfy(message -> assertThat(message.toString()).contains("=n1", "=n2"));
            assertThat(Solo.leader().raft().toString()).startsWith("n1 ").contains("votedFor=n1", "{n2=", ", 3=");
            assertThat(Configuration.of(1L, 2L, 3L)).hasToString("[n1, n2, 3]");
        } finally {
            DebugText.use(Map.of(), DebugText::plain);
        }
    }

    @Test
    void serverShowsItsTermItsVoteItsRoleAndItsLog() {
        assertThat(Solo.follower(1).raft())
                .hasToString("S1 currentTerm=1 votedFor=0, follower of 2, log [1/t1 \"\"] commitIndex=0");
        assertThat(Solo.follower().raft().toString()).contains("follower without a leader");
        assertThat(Solo.leader().raft().toString())
                .contains("leader of {2=PROBE nextIndex=1 matchIndex=0, 3=", "[1/t1 CONFIGURATION]");
    }

    @Test
    void candidateShowsItsVotes() {
        Solo server = Solo.follower();
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        server.receive(new PreVoteResponse(1, 1, 0, true));
        assertThat(server.raft().toString()).contains("pre-candidate with promised votes [1]");
        server.receive(new PreVoteResponse(2, 1, 0, true));
        assertThat(server.raft().toString()).contains("candidate with votes []");
    }

    @Test
    void longLogShowsItsSnapshotAndItsLastEntries() {
        var state = new PersistentState(1, 0, SNAPSHOT, List.of(new LogPosition(2, 1)), 12, List.of(), 0);
        assertThat(Solo.started(3, state).raft().log())
                .hasToString(
                        "log [snapshot to 1/t1, 3 more, 5/t1, 6/t1, 7/t1, 8/t1, 9/t1, 10/t1, 11/t1, 12/t1] commitIndex=1");
    }

    @Test
    void commandIsShownAsTextIfItIsShortAndPrintable() {
        assertThat(proposal("x=1")).hasToString("#7 \"x=1\"");
        assertThat(LogEntry.command(5, 2, 1, proposal("x = ~1"))).hasToString("5/t2 \"x = ~1\"");
        assertThat(proposal("x".repeat(32)).toString()).contains("xxx");
        assertThat(proposal("x".repeat(33))).hasToString("#7 (33 B)");
        assertThat(proposal("x\n")).hasToString("#7 (2 B)");
        assertThat(proposal("x\u007f")).hasToString("#7 (2 B)");
    }

    @Test
    void effectsShowOnlyWhatThereIsToDo() {
        assertThat(new Effects()).hasToString("no effects").matches(Effects::isEmpty);
        EFFECTS.forEach((text, effect) -> {
            var effects = new Effects();
            effect.accept(effects);
            assertThat(effects.toString()).startsWith(text);
            assertThat(effects.isEmpty()).as(text).isFalse();
        });
    }

    @Test
    void effectsOfALaterStepAreAddedWithoutItsRules() {
        var later = Effects.followed();
        later.fired(Rule.COMMIT);
        assertThat(later).hasToString("rules=[COMMIT]").doesNotMatch(Effects::isEmpty);
        EFFECTS.values().forEach(effect -> effect.accept(later));
        var sum = new Effects();
        sum.add(later);
        assertThat(later).hasToString(sum + " rules=[COMMIT]");
    }

    private static Proposal proposal(String command) {
        return new Proposal(7, ByteBuffer.wrap(command.getBytes(UTF_8)));
    }
}
