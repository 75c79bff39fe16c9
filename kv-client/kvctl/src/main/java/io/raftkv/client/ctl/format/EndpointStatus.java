package io.raftkv.client.ctl.format;

import io.raftkv.client.Endpoint;
import io.raftkv.client.MemberStatus;

/** The result of asking one endpoint for its status. */
public sealed interface EndpointStatus {

    Endpoint endpoint();

    /** The endpoint answered. */
    record Answered(Endpoint endpoint, MemberStatus status) implements EndpointStatus {}

    /** The endpoint did not answer, for this reason. */
    record Failed(Endpoint endpoint, String reason) implements EndpointStatus {}
}
