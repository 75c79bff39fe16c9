package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.internal.transport.FieldChecks.impossible;

import io.raftkv.raft.core.ForwardedChange;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import java.util.ArrayList;

/** Converts membership changes to and from the protocol. */
public final class MembershipCodec {

    private MembershipCodec() {}

    static RaftProto.ForwardedChange encode(ForwardedChange message) {
        return encode(message.number(), message.change());
    }

    /** Converts a change with the number of its request. */
    public static RaftProto.ForwardedChange encode(long number, MembershipChange change) {
        var builder = RaftProto.ForwardedChange.newBuilder()
                .setNumber(number)
                .setSafety(Enumerations.encode(change.safety()));
        for (Step step : change.steps()) {
            builder.addSteps(encode(step));
        }
        return builder.build();
    }

    /**
     * Converts the request of a client.
     *
     * @throws IllegalArgumentException if it is no valid change
     */
    public static MembershipChange ofClient(RaftProto.ForwardedChange message) {
        try {
            return decode(message);
        } catch (MalformedMessageException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static MembershipChange decode(RaftProto.ForwardedChange message) throws MalformedMessageException {
        var steps = new ArrayList<Step>(message.getStepsCount());
        for (var step : message.getStepsList()) {
            steps.add(decode(step));
        }
        var safety = Enumerations.decode(message.getSafety());
        try {
            return new MembershipChange(steps, safety);
        } catch (IllegalArgumentException e) {
            throw impossible("invalid membership change: " + e.getMessage());
        }
    }

    private static RaftProto.MembershipStep.Builder encode(Step step) {
        var builder = RaftProto.MembershipStep.newBuilder().setServer(step.server());
        return switch (step) {
            case Step.AddLearner s ->
                builder.setAddLearner(
                        RaftProto.MembershipStep.AddLearner.newBuilder().setAddress(s.address()));
            case Step.Join s ->
                builder.setJoin(RaftProto.MembershipStep.Join.newBuilder().setAddress(s.address()));
            case Step.AddVoter s ->
                builder.setAddVoter(
                        RaftProto.MembershipStep.AddVoter.newBuilder().setAddress(s.address()));
            case Step.Promote _ -> builder.setPromote(RaftProto.MembershipStep.Promote.getDefaultInstance());
            case Step.Remove _ -> builder.setRemove(RaftProto.MembershipStep.Remove.getDefaultInstance());
            case Step.Move s ->
                builder.setMove(RaftProto.MembershipStep.Move.newBuilder().setAddress(s.address()));
        };
    }

    private static Step decode(RaftProto.MembershipStep step) throws MalformedMessageException {
        long server = step.getServer();
        if (server == 0) {
            throw impossible("membership change for server 0, which does not exist");
        }
        return switch (step.getStepCase()) {
            case ADD_LEARNER -> new Step.AddLearner(server, step.getAddLearner().getAddress());
            case JOIN -> new Step.Join(server, step.getJoin().getAddress());
            case ADD_VOTER -> new Step.AddVoter(server, step.getAddVoter().getAddress());
            case PROMOTE -> new Step.Promote(server);
            case REMOVE -> new Step.Remove(server);
            case MOVE -> new Step.Move(server, step.getMove().getAddress());
            case STEP_NOT_SET -> throw impossible("unknown step of a membership change");
        };
    }
}
