package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.interleaving.ManualEventLoop;
import io.raftkv.interleaving.Race;
import io.raftkv.interleaving.Stubs;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.host.HostConfig;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The hand-overs between all loops of a node. No time passes, so an unanswered request shows a lost wake-up. */
@Tag("slow")
class NodeInterleavingTest {

    private static final int JOURNAL_BYTES = 32 << 10;

    enum Request {
        PROPOSE(node -> node.propose(ByteBuffer.allocate(1))),
        READ(RaftNode::read),
        QUERY(node -> node.query(() -> 0)),
        MAKE_DURABLE(RaftNode::makeDurable),
        READ_LOG(node -> node.readLog(1, 1));

        private final Function<RaftNode<Long>, CompletableFuture<?>> call;

        Request(Function<RaftNode<Long>, CompletableFuture<?>> call) {
            this.call = call;
        }

        Runnable to(RaftNode<Long> node, List<CompletableFuture<?>> answers) {
            return () -> answers.add(call.apply(node));
        }
    }

    @ParameterizedTest
    @EnumSource
    void requestIsAnsweredBesideAnotherOne(Request request) {
        Race.explore(request == Request.PROPOSE ? 600 : 300, race -> {
            var nodes = new Nodes();
            var node = nodes.leader();
            var answers = new ArrayList<CompletableFuture<?>>();
            race.thread(request.to(node, answers), nodes::runDue);
            race.thread(request.to(node, answers), nodes::runDue);
            race.atEnd(() -> assertSucceeded(answers));
        });
    }

    @ParameterizedTest
    @EnumSource
    void closeLeavesNoRequestUnanswered(Request request) {
        Race.explore(400, race -> {
            var nodes = new Nodes();
            var node = nodes.leader();
            var answers = new ArrayList<CompletableFuture<?>>();
            race.thread(request.to(node, answers), nodes::runDue);
            race.thread(node::close);
            race.atEnd(() -> assertThat(answers.getFirst())
                    .as("%s after close()", request)
                    .isDone());
        });
    }

    @Test
    void commandsKeepTheirOrderAndAreAppliedBeforeTheyAreAnswered() {
        Race.explore(300, race -> {
            var nodes = new Nodes();
            var node = nodes.leader();
            long before = node.status().appliedIndex();
            var first = node.propose(ByteBuffer.allocate(1));
            var second = node.propose(ByteBuffer.allocate(1));
            var seen = second.thenApply(result -> node.status().appliedIndex());
            var answers = new ArrayList<CompletableFuture<?>>();
            race.thread(nodes::runDue);
            race.thread(Request.READ.to(node, answers), nodes::runDue);
            race.atEnd(() -> {
                assertThat(first).isCompletedWithValue(1L);
                assertThat(second).isCompletedWithValue(2L);
                assertThat(seen).as("the applied index at the second answer").isCompletedWithValue(before + 2);
                assertSucceeded(answers);
            });
        });
    }

    @Test
    void nodeThatFailsWhileItIsClosedAnswersEverything() {
        Race.explore(race -> {
            var nodes = new Nodes();
            var node = nodes.leader();
            var answers = new ArrayList<CompletableFuture<?>>(List.of(node.propose(ByteBuffer.allocate(0))));
            race.thread(nodes::runDue);
            race.thread(
                    Request.PROPOSE.to(node, answers),
                    node::close,
                    () -> assertThat(answers).as("when close() returns").allMatch(CompletableFuture::isDone));
        });
    }

    @Test
    void listenerThatIsAddedDuringAnElectionHearsOfIt() {
        Race.explore(race -> {
            var nodes = new Nodes();
            var node = nodes.start(1, Configuration.of(1L), nodes.machine(1));
            var events = new ArrayList<String>();
            var listener = Stubs.proxy(RaftListener.class, (self, event, arguments) -> events.add(event.getName()));
            race.thread(() -> nodes.advance(Duration.ofSeconds(2)));
            race.thread(() -> node.addListener(listener), nodes::runDue);
            race.atEnd(() -> assertThat(events).containsOnlyOnce("becameLeader"));
        });
    }

    @Test
    void joiningMemberInstallsASnapshot() {
        Race.explore(300, race -> {
            var nodes = new Nodes();
            var leader = nodes.leader();
            leader.propose(ByteBuffer.allocate(1)).thenRun(leader::persist);
            var joining = nodes.start(2, Configuration.NONE, nodes.machine(2));
            nodes.runDue();
            assertThat(leader.raft().log().firstIndex())
                    .as("the leader's first index")
                    .isGreaterThan(1);
            leader.changeMembers(MembershipChange.of(new MembershipChange.Step.AddLearner(2, "joining")));
            race.thread(nodes::runDue);
            race.thread(nodes::runDue);
            race.atEnd(() -> {
                assertThat(joining.status().appliedIndex())
                        .as("the index of the snapshot")
                        .isGreaterThan(1);
                // A learner acknowledges only what it has applied, so the leader learns of the rest from a heartbeat.
                nodes.advance(leader.raft().config().heartbeatInterval());
                assertThat(joining.status().appliedIndex())
                        .as("the applied index of %s", joining.status())
                        .isEqualTo(leader.status().appliedIndex());
            });
        });
    }

    @Test
    void groupsThatFillASharedJournalAllCommit() {
        Race.explore(100, race -> {
            var nodes = new Nodes();
            var machine = nodes.machine(1);
            var host = openHost(machine);
            var answers = new ArrayList<CompletableFuture<?>>();
            for (var replica : List.of(new Replica(1, 1), new Replica(2, 1))) {
                host.create(replica);
                var node = nodes.leader(host.environmentOf(replica));
                race.thread(() -> answers.add(node.propose(ByteBuffer.allocate(JOURNAL_BYTES))), nodes::runDue);
            }
            race.atEnd(() -> assertSucceeded(answers));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, JOURNAL_BYTES})
    void journalCommitsEachBatchAndEndsItsCheckpoint(int bytes) {
        Race.explore(race -> {
            var nodes = new Nodes();
            var machine = nodes.machine(1);
            var host = openHost(machine);
            host.create(new Replica(1, 1));
            var handle = host.environmentOf(new Replica(1, 1)).host();
            var logWriter = new ManualEventLoop();
            handle.admit(Stubs.proxy(
                    Host.Guest.class,
                    (self, settle, arguments) -> CompletableFuture.runAsync((Runnable) arguments[0], logWriter)));
            nodes.runDue();
            var entry = new LogEntry(1, 1, EntryType.COMMAND, 0, 0, ByteBuffer.allocate(bytes));
            var commits = new AtomicInteger();
            race.thread(
                    () -> handle.commit(
                            new Journal.Batch(new Replica(1, 1), 0, List.of(entry)), commits::incrementAndGet),
                    nodes::runDue,
                    logWriter::runDue,
                    nodes::runDue);
            race.thread(nodes::runDue, logWriter::runDue, nodes::runDue);
            race.atEnd(() -> {
                assertThat(commits).as("durable batches").hasValue(1);
                assertThat(journalBytes(machine.disk()))
                        .as("bytes in the journal")
                        .isLessThan(JOURNAL_BYTES);
            });
        });
    }

    private static long journalBytes(Disk disk) {
        try {
            long bytes = 0;
            for (String name : disk.list("journal")) {
                try (var file = disk.open("journal/" + name)) {
                    bytes += file.size();
                }
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RaftHost openHost(Environment machine) {
        return RaftHost.open(
                HostConfig.of(1, 1).withJournal(new StorageOptions(JOURNAL_BYTES, 512, 0)), machine, machine.disk());
    }

    private static void assertSucceeded(List<CompletableFuture<?>> answers) {
        assertThat(answers).isNotEmpty();
        answers.forEach(answer ->
                assertThat(answer).as("an answer when all loops sleep").isCompleted());
    }
}
