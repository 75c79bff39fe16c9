package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.Endpoint;
import io.raftkv.client.MemberStatus;
import java.util.function.UnaryOperator;

/**
 * The facts about a server that has answered twice, some seconds apart.
 *
 * @param readFailure why a linearizable read failed; empty if it succeeded or was not tried
 */
record ServerFacts(
        Endpoint endpoint,
        MemberStatus earlierStatus,
        MemberStatus status,
        Metrics earlierMetrics,
        Metrics metrics,
        String readFailure) {

    long id() {
        return status.header().memberId();
    }

    boolean servesClients() {
        return status.leader() != 0 && readFailure.isEmpty();
    }

    /** How much the counters have grown between the two answers. */
    Metrics recent() {
        return metrics.since(earlierMetrics);
    }

    /** {@link Metrics#usual} between the two answers, or since the start if too little has happened between them. */
    double usual(String histogram, UnaryOperator<Metrics> selection) {
        double recent = selection.apply(recent()).usual(histogram);
        return Double.isNaN(recent) ? selection.apply(metrics).usual(histogram) : recent;
    }
}
