package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.internal.transport.MalformedMessageException.Kind.IMPOSSIBLE;

import com.google.protobuf.ByteString;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.internal.transport.proto.RaftProto;

/** Rejects impossible values. */
final class FieldChecks {

    /**
     * More elections than there can ever be. If a server accepted a damaged term near the maximum, there would be no
     * higher term for the next election.
     */
    static final long MAX_TERM = 1L << 62;

    private FieldChecks() {}

    /** The sender's term. */
    static long term(long value) throws MalformedMessageException {
        if (value > MAX_TERM) {
            throw impossible("term is " + value + ", which is impossibly high");
        }
        return notNegative("term", value);
    }

    /** A log position of a server in {@code term}: no entry can have a later term. */
    static LogPosition position(RaftProto.LogPosition message, long term) throws MalformedMessageException {
        var position = new LogPosition(notNegative("index", message.getIndex()), message.getTerm());
        if (position.term() < 0 || position.term() > term) {
            throw impossible("log position of term " + position.term() + " from a server in term " + term);
        }
        if ((position.index() == 0) != (position.term() == 0)) {
            throw impossible("index " + position.index() + " cannot have term " + position.term());
        }
        return position;
    }

    /** A configuration with voters, because a configuration without voters cannot have a leader. */
    static Configuration configuration(ByteString bytes) throws MalformedMessageException {
        Configuration configuration;
        try {
            configuration = Configuration.decode(bytes.asReadOnlyByteBuffer());
        } catch (IllegalArgumentException e) {
            throw impossible("invalid configuration: " + e.getMessage());
        }
        if (configuration.voters().isEmpty()) {
            throw impossible("configuration without voters");
        }
        return configuration;
    }

    /** The term of a candidate or leader. */
    static long started(long term) throws MalformedMessageException {
        if (term == 0) {
            throw impossible("term is 0, which has no candidates or leaders");
        }
        return term;
    }

    /** A term, an index, a length or a number of bytes. */
    static long notNegative(String field, long value) throws MalformedMessageException {
        if (value < 0) {
            throw impossible(field + " is " + Long.toUnsignedString(value) + ", which is impossibly high");
        }
        return value;
    }

    static MalformedMessageException impossible(String message) {
        return new MalformedMessageException(IMPOSSIBLE, message);
    }
}
