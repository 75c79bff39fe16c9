package io.raftkv.raft.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Rule;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run is a list of actions, and nothing else decides what happens in it. */
class RunTest {

    private final List<Rule> rules = new ArrayList<>();

    @Test
    void sameActionsLeadToTheSameState() {
        long committed = 0;
        for (int seed = 0; seed < 20; seed++) {
            var random = new SplittableRandom(seed);
            var run = new Run(5, step -> {});
            var actions = new ArrayList<String>();
            for (int i = 0; i < 200; i++) {
                Action action = possibleAction(run, random);
                run.act(action);
                actions.add(action.text());
            }
            var again = new Run(5, step -> {});
            actions.forEach(action -> again.act(Action.parse(action)));
            assertThat(stateOf(again)).isEqualTo(stateOf(run));
            committed += run.world().committedCount();
        }
        assertThat(committed).as("committed entries of all runs").isGreaterThan(20);
    }

    @Test
    void clusterLeftToItselfElectsALeaderAndKeepsIt() {
        var run = new Run(5, step -> rules.addAll(step.effects().rules()));
        for (int i = 0; i < 300; i++) {
            run.act(run.next().orElseThrow());
        }
        assertThat(rules).containsOnlyOnce(Rule.WIN_ELECTION).doesNotContain(Rule.LOSE_QUORUM);
        assertThat(run.world().committedCount()).isEqualTo(1);
    }

    @Test
    void serverWhoseTimerRunsOutFirstIsElectedWhenItsMessagesArrive() {
        var run = elected();
        assertThat(run.world().server(2).raft().isLeader()).isTrue();
        assertThat(rules)
                .containsSubsequence(
                        Rule.ELECTION_TIMEOUT,
                        Rule.ASK_BEFORE_ELECTION,
                        Rule.PROMISE_VOTE,
                        Rule.START_ELECTION,
                        Rule.GRANT_VOTE,
                        Rule.WIN_ELECTION);
    }

    @Test
    void crashLosesWhatWasNotForced() {
        var run = elected();
        run.act(new Action.Propose(2));
        run.act(new Action.SlowDisk(2));
        run.act(new Action.Propose(2));
        assertThat(run.world().server(2).written().lastIndex()).isEqualTo(3);
        assertThat(run.world().server(2).durable().lastIndex()).isEqualTo(2);
        run.act(new Action.Crash(2));
        run.act(new Action.Restart(2));
        assertThat(run.world().server(2).raft().log().lastIndex()).isEqualTo(2);
    }

    @Test
    void voteIsSentOnlyWhenItIsForced() {
        var run = new Run(3, step -> {});
        run.act(new Action.SlowDisk(3));
        run.act(new Action.Timeout(2));
        deliverAll(run);
        assertThat(run.world().server(3).messagesWhenDurable()).isNotEmpty();
        assertThat(messages(run)).isEmpty();
        run.act(new Action.Force(3));
        assertThat(messages(run)).isNotEmpty().allMatch(message -> message.from() == 3);
    }

    @Test
    void messageToAServerThatCannotBeReachedIsLost() {
        var run = new Run(3, step -> {});
        run.act(new Action.Crash(1));
        run.act(new Action.Cut(2, 3));
        run.act(new Action.Timeout(2));
        assertThat(messages(run)).isEmpty();
    }

    @Test
    void followerThatLacksCompactedEntriesGetsASnapshot() {
        var run = elected();
        run.act(new Action.Cut(2, 3));
        run.act(new Action.Propose(2));
        deliverAll(run);
        run.act(new Action.Compact(2));
        run.act(new Action.Connect(2, 3));
        run.act(new Action.Timeout(2));
        deliverAll(run);
        assertThat(rules).contains(Rule.COMPACT_LOG, Rule.NEEDS_SNAPSHOT, Rule.INSTALL_SNAPSHOT);
        assertThat(run.world().server(3).appliedCommands())
                .isEqualTo(run.world().server(2).appliedCommands())
                .hasSize(1);
    }

    @Test
    void newServerJoinsAndAFormerOneLeaves() {
        var run = elected();
        run.act(new Action.Add(2, 4));
        deliverAll(run);
        run.act(new Action.Remove(2, 1));
        deliverAll(run);
        assertThat(run.world().server(4).raft().configuration().voters()).containsExactly(2L, 3L, 4L);
    }

    @Test
    void impossibleActionIsRefused() {
        var run = new Run(3, step -> {});
        assertThatThrownBy(() -> run.act(new Action.Deliver(7)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("there is no message 7 on its way");
        assertThatThrownBy(() -> run.act(new Action.Timeout(4))).hasMessage("there is no server 4");
        run.act(new Action.Crash(1));
        assertThatThrownBy(() -> run.act(new Action.Propose(1))).hasMessage("server 1 is down");
    }

    @Test
    void brokenGuaranteeIsReported() {
        World world = new Run(3, step -> {}).world();
        world.give(1, received(forgedEntry(1, "x")));
        assertThatThrownBy(() -> world.give(3, received(forgedEntry(3, "y"))))
                .isInstanceOfSatisfying(
                        GuaranteeBroken.class,
                        broken -> assertThat(broken.guarantee()).isEqualTo("Log Matching"));
    }

    /** No leader sends two entries with the same position. */
    private static Message forgedEntry(long to, String command) {
        var entry = LogEntry.command(1, 1, 2, new Proposal(1, ByteBuffer.wrap(command.getBytes(UTF_8))));
        return new AppendEntries(2, to, 1, LogPosition.ORIGIN, List.of(entry), 0, 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "d12", "c1", "l3", "t2", "p1", "r1", "x1", "s1", "u1-2", "j1-2", "w1", "f1", "k1", "a1-4", "e1-3",
                "h2-3"
            })
    void actionIsReadFromItsText(String text) {
        assertThat(Action.parse(text).text()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "d", "q1", "d1x", "d-1", "d+1", "d1-2", "u1", "d99999999999999999999"})
    void otherTextIsNoAction(String text) {
        assertThatThrownBy(() -> Action.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("not an action: '" + text + "'");
    }

    private static List<Input> received(Message message) {
        return List.of(new Input.MessageReceived(message));
    }

    /** Server 2 leads three servers. */
    private Run elected() {
        var run = new Run(3, step -> rules.addAll(step.effects().rules()));
        run.act(new Action.Timeout(2));
        deliverAll(run);
        return run;
    }

    private static void deliverAll(Run run) {
        while (!run.world().messages().isEmpty() || !run.world().transfers().isEmpty()) {
            var next = run.world().messages().isEmpty()
                    ? run.world().transfers().getFirst()
                    : run.world().messages().getFirst();
            run.act(new Action.Deliver(next.number()));
        }
    }

    private static List<Message> messages(Run run) {
        return run.world().messages().stream().map(World.Sent::message).toList();
    }

    private static Action possibleAction(Run run, SplittableRandom random) {
        List<World.Sent> messages = run.world().messages();
        long server = random.nextLong(1, 6);
        boolean isRunning = run.world().server(server).isRunning();
        if (!isRunning) {
            return new Action.Restart(server);
        }
        int choice = random.nextInt(100);
        if (!messages.isEmpty() && choice < 85) {
            World.Sent message = messages.get(random.nextInt(Math.min(3, messages.size())));
            boolean arrives = run.world().server(message.message().to()).isRunning();
            return arrives && choice < 80 ? new Action.Deliver(message.number()) : new Action.Lose(message.number());
        }
        return switch (choice % 8) {
            case 0, 1, 2 -> new Action.Timeout(server);
            case 3, 4, 5 -> new Action.Propose(server);
            case 6 -> new Action.Read(server);
            default -> new Action.Crash(server);
        };
    }

    private static String stateOf(Run run) {
        var state = new StringBuilder(run.world().messages().toString());
        for (ModelServer server : run.world().servers()) {
            state.append(server.raft().role())
                    .append(server.raft().currentTerm())
                    .append(server.raft().nextDeadline())
                    .append(server.written().log())
                    .append(server.raft().progress());
        }
        return state.toString();
    }
}
