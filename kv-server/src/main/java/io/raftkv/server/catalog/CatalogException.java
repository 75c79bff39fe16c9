package io.raftkv.server.catalog;

import io.raftkv.server.proto.CatalogAnswer;

/** A request about keyspaces was refused and changed nothing. The message is meant for an operator. */
public final class CatalogException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The kinds of refusals, named after their gRPC status codes. */
    public enum Kind {
        INVALID_ARGUMENT,
        NOT_FOUND,
        ALREADY_EXISTS,
        FAILED_PRECONDITION
    }

    private final Kind kind;

    /** A refusal with this reason. */
    public CatalogException(Kind kind, String reason) {
        super(reason, null, false, false);
        this.kind = kind;
    }

    /** Throws the refusal in a response of the state machine, if it has one. */
    public static void throwIfRefused(CatalogAnswer answer) {
        if (!answer.getRefused().isEmpty()) {
            throw new CatalogException(Kind.valueOf(answer.getRefused()), answer.getReason());
        }
    }

    /** The kind of refusal. */
    public Kind kind() {
        return kind;
    }

    /** This refusal as a response of the state machine. */
    public CatalogAnswer toAnswer() {
        return CatalogAnswer.newBuilder()
                .setRefused(kind.name())
                .setReason(getMessage())
                .build();
    }
}
