package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.Run;
import io.raftkv.raft.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Repeats events in the world of the explorer, so that a reader can step through them there. */
final class ExplorerRun {

    /**
     * The way needs a message or an action that does not exist here. Every other exception is the failure that the way
     * leads to.
     */
    private static final class NotRepeatable extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A leader that hears from nobody steps down after fewer timeouts than this. */
    private static final int MAX_TIMEOUTS = 8;

    private final Symmetry symmetry;
    private final Run run;
    private final List<Action> actions = new ArrayList<>();
    private final Map<Long, Long> heardFromLeader = new HashMap<>();

    private ExplorerRun(Bounds bounds, RaftConfig.Elections elections) {
        this.symmetry = new Symmetry(bounds.servers());
        this.run = new Run(bounds.founders(), elections, step -> {});
    }

    /**
     * The run as the explorer's address contains it. Empty if the same events break no guarantee there,
     * where all servers share one clock.
     */
    static String of(Bounds bounds, RaftConfig.Elections elections, List<TraceStep> way) {
        if (bounds.hasLeases()) {
            return ""; // the explorer's servers have none
        }
        int servers = bounds.founders();
        var repeated = new ExplorerRun(bounds, elections);
        try {
            for (var event : way) {
                repeated.happen(event.server(), event.event());
            }
        } catch (NotRepeatable impossible) {
            return "";
        } catch (RuntimeException | AssertionError | StackOverflowError broken) {
            return servers + "."
                    + String.join(
                            ".", repeated.actions.stream().map(Action::text).toList());
        }
        return "";
    }

    private void act(Action action) {
        actions.add(action);
        run.act(action);
    }

    private void happen(long server, ServerEvent event) {
        if (!run.world().hasServer(server)) {
            throw new NotRepeatable();
        }
        switch (event) {
            case ServerEvent.Receive(Message message) -> {
                if (message instanceof RequestVote || message instanceof PreVote) {
                    endTrust(server);
                }
                act(new Action.Duplicate(find(message)));
                if (message instanceof AppendEntries || message instanceof InstallSnapshot) {
                    heardFromLeader.put(server, run.world().now());
                }
            }
            case ServerEvent.Timeout() -> act(new Action.Timeout(server));
            case ServerEvent.Suspect() -> act(new Action.Timeout(server));
            case ServerEvent.Stand(int voter) -> stand(server, voter);
            case ServerEvent.Silence() -> {
                for (int i = 0;
                        i < MAX_TIMEOUTS && run.world().server(server).raft().isLeader();
                        i++) {
                    act(new Action.Timeout(server));
                }
            }
            case ServerEvent.Propose _ -> act(new Action.Propose(server));
            case ServerEvent.Read _ -> act(new Action.Read(server));
            case ServerEvent.Change change ->
                act(actionOf(server, change.change().steps()));
            case ServerEvent.Transfer(long target) -> act(new Action.Transfer(server, number(target)));
            case ServerEvent.Compact() -> act(new Action.Compact(server));
            case ServerEvent.SnapshotEnds(InstallSnapshot request) -> act(new Action.Lose(find(request)));
            case ServerEvent.Tick() -> throw new NotRepeatable();
            case ServerEvent.Crash() -> act(new Action.Crash(server));
            case ServerEvent.Restart() -> act(new Action.Restart(server));
            case ServerEvent.SlowDisk() -> act(new Action.SlowDisk(server));
            case ServerEvent.Force() -> act(new Action.Force(server));
        }
    }

    private Action actionOf(long server, List<Step> steps) {
        return switch (steps.getFirst()) {
            case Step.Join join when steps.size() == 1 -> new Action.Add(server, number(join.server()));
            case Step.Remove remove when steps.size() == 1 -> new Action.Remove(server, number(remove.server()));
            default -> throw new NotRepeatable();
        };
    }

    private long number(long id) {
        return symmetry.position(id) + 1L;
    }

    private void stand(long server, int voter) {
        act(new Action.Timeout(server));
        Configuration members = run.world().server(server).raft().configuration();
        for (long asked : members.members()) {
            if (asked == voter || (voter == ServerEvent.ALL && asked != server && members.isVoter(asked))) {
                endTrust(asked);
                act(new Action.Deliver(last(PreVote.class, server, asked)));
                act(new Action.Deliver(last(PreVoteResponse.class, asked, server)));
            }
        }
    }

    /** A server ignores candidates for an election timeout after it has heard from a leader. */
    private void endTrust(long voter) {
        Long heard = heardFromLeader.remove(voter);
        long timeout =
                run.world().server(voter).raft().config().electionTimeout().toNanos();
        if (heard != null && run.world().now() - heard < timeout) {
            act(new Action.Wait(Math.ceilDiv(heard + timeout - run.world().now(), 1_000_000)));
        }
    }

    /** The newest message that reads the same. */
    private long find(Message message) {
        var text = symmetry.inShort(withoutCommands(message));
        return Stream.concat(run.world().messages().stream(), run.world().transfers().stream())
                .filter(sent -> withoutCommands(sent.message()).equals(text))
                .max(Comparator.comparingLong(World.Sent::number))
                .orElseThrow(NotRepeatable::new)
                .number();
    }

    /** A command is a number in the search and a letter in the run, of one byte in both. */
    private static String withoutCommands(Message message) {
        return message.toString().replaceAll("\".\"", "(1 B)");
    }

    private long last(Class<? extends Message> kind, long from, long to) {
        return run.world().messages().stream()
                .filter(sent -> kind.isInstance(sent.message())
                        && sent.message().from() == from
                        && sent.message().to() == to)
                .map(World.Sent::number)
                .max(Comparator.naturalOrder())
                .orElseThrow(NotRepeatable::new);
    }
}
