package io.raftkv.jepsen.workload;

import io.raftkv.common.Internal;

/** It is unknown whether a call of an {@link Rpc} had an effect. */
@Internal
public final class UnknownOutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnknownOutcomeException(String reason) {
        super(reason, null, false, false);
    }
}
