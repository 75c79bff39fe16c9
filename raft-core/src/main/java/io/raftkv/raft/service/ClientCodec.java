package io.raftkv.raft.service;

import com.google.protobuf.ByteString;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientFailure;
import io.raftkv.raft.internal.transport.proto.ClientProto.ServerStatus;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftStatus;

/** Converts statuses and failures to and from {@code client.proto}. */
final class ClientCodec {
    private ClientCodec() {}

    static ServerStatus encode(RaftStatus status) {
        var message = ServerStatus.newBuilder()
                .setSelf(status.self())
                .setRole(status.role().name())
                .setTerm(status.term())
                .setLeader(status.leader())
                .setFirstLogIndex(status.firstLogIndex())
                .setLastLogIndex(status.lastLogIndex())
                .setCommitIndex(status.commitIndex())
                .setAppliedIndex(status.appliedIndex())
                .setConfiguration(encode(status.configuration()))
                .setConfigurationIsCommitted(status.configurationIsCommitted());
        for (PeerProgress peer : status.progress()) {
            message.addProgressBuilder()
                    .setServer(peer.server())
                    .setState(peer.state().name())
                    .setNextIndex(peer.nextIndex())
                    .setMatchIndex(peer.matchIndex())
                    .setLastContactNanos(peer.lastContactNanos());
        }
        return message.build();
    }

    static RaftStatus decode(ServerStatus message) {
        return new RaftStatus(
                message.getSelf(),
                RoleName.valueOf(message.getRole()),
                message.getTerm(),
                message.getLeader(),
                message.getFirstLogIndex(),
                message.getLastLogIndex(),
                message.getCommitIndex(),
                message.getAppliedIndex(),
                configurationIn(message.getConfiguration()),
                message.getConfigurationIsCommitted(),
                message.getProgressList().stream()
                        .map(peer -> new PeerProgress(
                                peer.getServer(),
                                PeerProgress.State.valueOf(peer.getState()),
                                peer.getNextIndex(),
                                peer.getMatchIndex(),
                                peer.getLastContactNanos()))
                        .toList());
    }

    /** Empty for a server that knows no members yet. */
    static ByteString encode(Configuration configuration) {
        return configuration.equals(Configuration.NONE)
                ? ByteString.EMPTY
                : ByteString.copyFrom(configuration.encode());
    }

    static Configuration configurationIn(ByteString bytes) {
        return bytes.isEmpty() ? Configuration.NONE : Configuration.decode(bytes.asReadOnlyByteBuffer());
    }

    static ClientFailure encode(RaftException failure) {
        var message = ClientFailure.newBuilder().setMessage(String.valueOf(failure.getMessage()));
        if (failure instanceof RaftException.ChangeRefused refused) {
            message.setRefusal(refused.refusal().name());
        }
        return message.setKind(kindOf(failure)).build();
    }

    private static ClientFailure.Kind kindOf(RaftException failure) {
        return switch (failure) {
            case RaftException.OutcomeUnknown _ -> ClientFailure.Kind.OUTCOME_UNKNOWN;
            case RaftException.NoLeader _ -> ClientFailure.Kind.NO_LEADER;
            case RaftException.TimedOut _ -> ClientFailure.Kind.TIMED_OUT;
            case RaftException.Overloaded _ -> ClientFailure.Kind.OVERLOADED;
            case RaftException.DiskFull _ -> ClientFailure.Kind.DISK_FULL;
            case RaftException.ChangeRefused _ -> ClientFailure.Kind.CHANGE_REFUSED;
            case RaftException.TransferFailed _ -> ClientFailure.Kind.TRANSFER_FAILED;
            case RaftException.Stopped _ -> ClientFailure.Kind.STOPPED;
        };
    }

    /** For a client, a server that has stopped is like one without a leader: another one may answer. */
    static RuntimeException decode(ClientFailure failure, String address) {
        String message = address + ": " + failure.getMessage();
        return switch (failure.getKind()) {
            case OUTCOME_UNKNOWN, UNRECOGNIZED -> new RaftException.OutcomeUnknown(message);
            case NO_LEADER, STOPPED -> new RaftException.NoLeader(message);
            case TIMED_OUT -> new RaftException.TimedOut(message);
            case OVERLOADED -> new RaftException.Overloaded(message);
            case DISK_FULL -> new RaftException.DiskFull(message);
            case CHANGE_REFUSED -> new RaftException.ChangeRefused(Refusal.valueOf(failure.getRefusal()), message);
            case TRANSFER_FAILED -> new RaftException.TransferFailed(message);
            case INVALID -> new IllegalArgumentException(message);
            case QUERY_FAILED -> new IllegalStateException(message);
        };
    }
}
