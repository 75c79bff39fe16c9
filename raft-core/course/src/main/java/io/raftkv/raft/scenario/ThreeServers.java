package io.raftkv.raft.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * Three servers in one method, for stepping through with a debugger. There are only the algorithm, one thread, and a
 * clock that is a variable, so time stops while you look.
 *
 * <p>Set a breakpoint at the first line of {@link #main} and step into {@link #give}, through which every event reaches
 * a server. Good places in the algorithm for further breakpoints are {@link Raft#step}, {@code Follower.onTick} (an
 * election begins), {@code Leader.start} (the election is won), {@code Follower.onAppendEntries} and {@code
 * Leader.advanceCommitIndex}.
 */
public final class ThreeServers {

    private static final Configuration CLUSTER = Configuration.of(1L, 2L, 3L);

    /** Monotonic time in nanoseconds, the same for all servers. Only this program advances it. */
    private long now;

    private final Raft s1 = server(1);
    private final Raft s2 = server(2);
    private final Raft s3 = server(3);

    /** The network: messages on their way, oldest first. */
    private final Queue<Message> network = new ArrayDeque<>();

    private ThreeServers() {}

    /** A server that has never run, with an empty disk. The random numbers are for its election timeouts. */
    private Raft server(long id) {
        return new Raft(RaftConfig.of(id, CLUSTER), PersistentState.EMPTY, new SplittableRandom(id), now);
    }

    /** Runs the program. It prints the state that a debugger would show at the same places. */
    public static void main(String[] arguments) {
        var servers = new ThreeServers();

        // Three followers in term 0, none of which knows a leader.
        servers.print("at the start");

        // Two seconds pass, and S1 is the first whose election timeout elapses. It becomes a pre-candidate and asks the
        // others whether they would vote for it. Now there are three messages: two requests, and its answer to itself.
        servers.now += Duration.ofSeconds(2).toNanos();
        servers.give(servers.s1, new Input.Tick());
        servers.print("S1 asks");

        // S1 would vote for itself, and so would S2. That is a majority, so S1 starts term 1.
        servers.deliver(1, 1);
        servers.deliver(1, 2);
        servers.deliver(2, 1);
        servers.print("S1 starts an election");

        // All other messages are delivered, and those that they cause. S1 wins, starts its term with an entry, and
        // replicates and commits it.
        servers.deliverAll();
        servers.print("S1 leads");

        // A client sends a command to the leader. The command is in the leader's log at once, and committed when a
        // second server has it. Step through Leader.advanceCommitIndex.
        var command = new Proposal(1, ByteBuffer.wrap("x=1".getBytes(UTF_8)));
        servers.give(servers.s1, new Input.Proposed(List.of(command)));
        servers.print("a command is appended");
        servers.deliverAll();
        servers.print("the command is committed");
    }

    /** Passes an input to a server. {@code handle} is the whole algorithm; this method carries out its effects. */
    private void give(Raft server, Input input) {
        var effects = new Effects();
        server.handle(now, List.of(input), effects);

        // A real server writes effects.writes() to its disk here. These disks are perfect and need no time, so messages
        // that must wait until everything is durable can be sent at once.
        network.addAll(effects.messages());
        network.addAll(effects.messagesWhenDurable());
    }

    /** Delivers the oldest message from {@code from} to {@code to}. */
    private void deliver(long from, long to) {
        for (Message message : network) {
            if (message.from() == from && message.to() == to) {
                network.remove(message);
                give(server(message), new Input.MessageReceived(message));
                return;
            }
        }
        throw new IllegalStateException("there is no message from S" + from + " to S" + to);
    }

    /** Delivers all messages in the order in which they were sent, until none is left. */
    private void deliverAll() {
        for (Message message = network.poll(); message != null; message = network.poll()) {
            give(server(message), new Input.MessageReceived(message));
        }
    }

    private Raft server(Message message) {
        return List.of(s1, s2, s3).get((int) message.to() - 1);
    }

    private void print(String when) {
        System.out.println("-- " + when + ", " + network.size() + " messages on their way");
        for (Raft server : List.of(s1, s2, s3)) {
            System.out.println(
                    "S" + server.self() + " " + server.role() + " term=" + server.currentTerm() + " votedFor="
                            + server.votedFor() + " lastIndex=" + server.log().lastIndex() + " commitIndex="
                            + server.log().commitIndex());
        }
    }
}
