package io.raftkv.jepsen.workload.internal;

import io.raftkv.jepsen.workload.Rpc;

/** It is unknown whether a call of an {@link Rpc} had an effect. */
public final class UnknownOutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnknownOutcomeException(String reason) {
        super(reason, null, false, false);
    }
}
