package io.raftkv.server.lock;

import com.google.protobuf.ByteString;

/**
 * A client's place in a {@link WaitQueue}.
 *
 * @param key the client's key
 * @param created the key's create revision, which determines the order in the line
 */
public record QueueEntry(ByteString key, long created) {}
