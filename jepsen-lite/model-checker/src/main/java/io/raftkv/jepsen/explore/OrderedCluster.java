package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.world.GuaranteeBroken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Servers that run one single future, in which messages arrive in order. Every method that makes a server act throws
 * {@link GuaranteeBroken} if a guarantee does not hold, or the exception of the core.
 */
final class OrderedCluster {

    /** The guarantee that something finally happens. */
    static final String PROGRESS = "Progress";

    /** Far more than the servers need to agree on everything. */
    private static final int MAX_MESSAGES = 5000;

    private final Symmetry symmetry;
    private final List<IsolatedServer> servers;
    private final ServerView[] seen;
    private final SafetyInvariants guarantees;
    private final ArrayDeque<Message> onTheWay = new ArrayDeque<>();
    private final Set<Long> grantedReads = new HashSet<>();
    private final List<TraceStep> way = new ArrayList<>();

    /** These servers, ascending by id, with no message on its way. */
    OrderedCluster(Symmetry symmetry, List<IsolatedServer> servers, SafetyInvariants guarantees) {
        this.symmetry = symmetry;
        this.servers = servers;
        this.seen = servers.stream().map(lone -> ServerView.of(lone.server())).toArray(ServerView[]::new);
        this.guarantees = guarantees;
    }

    List<IsolatedServer> servers() {
        return servers;
    }

    IsolatedServer server(long id) {
        return servers.get(symmetry.position(id));
    }

    /** Everything that has happened here, including an event that has failed. */
    List<TraceStep> way() {
        return way;
    }

    void happen(long id, ServerEvent event) {
        way.add(new TraceStep(symmetry.position(id) + 1, event));
        step(symmetry.position(id), event);
    }

    /** A tick passes on all clocks. */
    void tick() {
        way.add(new TraceStep(ServerEvent.ALL, new ServerEvent.Tick()));
        for (int position = 0; position < servers.size(); position++) {
            step(position, new ServerEvent.Tick());
        }
    }

    private void step(int position, ServerEvent event) {
        var lone = servers.get(position);
        lone.happen(event);
        var now = ServerView.of(lone.server());
        if (SafetyInvariants.mustKnow(seen[position], event, now, lone.grantedReads())) {
            guarantees.check(seen[position], event, now, lone.grantedReads());
        }
        seen[position] = now;
        onTheWay.addAll(lone.sent());
        lone.grantedReads().forEach(read -> grantedReads.add(read.readId()));
    }

    /** A client of this server requests a read. Returns its number. */
    long read(long id) {
        int number = guarantees.reads() + 1;
        happen(id, new ServerEvent.Read(number));
        return number;
    }

    boolean isGranted(long read) {
        return grantedReads.contains(read);
    }

    /** Delivers messages until there are no more. Those for a server that is not {@code reached} are lost. */
    void deliver(LongPredicate reached) {
        for (int count = 0; !onTheWay.isEmpty(); count++) {
            GuaranteeBroken.unless(
                    count < MAX_MESSAGES, PROGRESS, "the servers never stop answering each other's messages");
            Message message = onTheWay.remove();
            if (reached.test(message.to())) {
                happen(message.to(), new ServerEvent.Receive(message));
            }
            if (message instanceof InstallSnapshot request
                    && server(request.from()).snapshotsUnderWay().contains(request)) {
                happen(request.from(), new ServerEvent.SnapshotEnds(request));
            }
        }
    }
}
