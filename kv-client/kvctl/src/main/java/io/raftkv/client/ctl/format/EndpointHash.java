package io.raftkv.client.ctl.format;

import io.raftkv.client.Endpoint;
import io.raftkv.client.HashKvResult;

/** The hash of the keys of the member at an endpoint. */
public record EndpointHash(Endpoint endpoint, HashKvResult result) {}
