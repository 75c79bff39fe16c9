package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.core.Message;
import java.util.stream.Collectors;

/** Something that can happen to one server. */
sealed interface ServerEvent {

    /** In place of the number of a server. */
    int ALL = 0;

    /** A message arrives. */
    record Receive(Message message) implements ServerEvent {}

    /** Its timer runs out. */
    record Timeout() implements ServerEvent {}

    /** Its timer runs out, and the server with this number answers its pre-vote, or {@link #ALL} do. */
    record Stand(int voter) implements ServerEvent {}

    /** It gets the hint that its leader has died, whether or not that is true. */
    record Suspect() implements ServerEvent {}

    /** It leads, and hears from nobody for an election timeout. */
    record Silence() implements ServerEvent {}

    /** A client proposes a command. Commands are numbered from 1. */
    record Propose(int number) implements ServerEvent {}

    /** A client requests a linearizable read. Reads are numbered from 1. */
    record Read(int number) implements ServerEvent {}

    /** It leads, and a client requests a membership change. */
    record Change(int number, MembershipChange change) implements ServerEvent {}

    /** It leads, and is asked to transfer its leadership to the server with this id. */
    record Transfer(long target) implements ServerEvent {}

    /** Its state machine becomes durable, and it compacts its log. */
    record Compact() implements ServerEvent {}

    /** It learns that the transfer of a snapshot has ended, but not whether the snapshot has arrived. */
    record SnapshotEnds(InstallSnapshot request) implements ServerEvent {}

    /** A tick passes on its {@link ModelClock}. This happens to all servers together. */
    record Tick() implements ServerEvent {}

    /** It stops and loses its memory, and all writes that were not forced. */
    record Crash() implements ServerEvent {}

    /** It starts again after a crash. */
    record Restart() implements ServerEvent {}

    /** From now on its writes are not durable before they are forced. */
    record SlowDisk() implements ServerEvent {}

    /** All its writes become durable, and its disk is fast again. */
    record Force() implements ServerEvent {}

    /** What happens, after "server 1". */
    default String text() {
        return switch (this) {
            case Receive(Message message) -> "receives " + message;
            case Timeout() -> "sees its timer run out";
            case Stand(int voter) ->
                "sees its timer run out, and " + (voter == ALL ? "every voter" : "server " + voter)
                        + " answers its pre-vote";
            case Suspect() -> "cannot connect to its leader";
            case Silence() -> "hears from nobody for an election timeout";
            case Propose(int number) -> "is sent command " + number + " by a client";
            case Read(int number) -> "is sent read " + number + " by a client";
            case Change change ->
                change.change().steps().stream()
                        .map(ServerEvent::text)
                        .collect(Collectors.joining(" and ", "is asked to ", ""));
            case Transfer(long target) -> "is asked to transfer its leadership to server " + target;
            case Compact() -> "compacts its log";
            case SnapshotEnds(InstallSnapshot request) -> "stops sending its snapshot to server " + request.to();
            case Tick() ->
                ModelClock.TICK.toMillis()
                        + " ms pass: a quarter less on a leader's clock, a quarter more on the others";
            case Crash() -> "crashes";
            case Restart() -> "restarts";
            case SlowDisk() -> "delays its writes to the disk";
            case Force() -> "finishes its writes to the disk";
        };
    }

    private static String text(Step step) {
        String server = "server " + step.server();
        return switch (step) {
            case Step.AddLearner _ -> "add " + server + " as a learner";
            case Step.AddVoter _ -> "add " + server + " as a voter";
            case Step.Join _ -> "let " + server + " join";
            case Step.Promote _ -> "promote " + server;
            case Step.Remove _ -> "remove " + server;
            case Step.Move _ -> "move " + server;
        };
    }
}
