package io.raftkv.raft.world;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import java.util.List;

/**
 * One step of one server.
 *
 * @param server its id
 * @param inputs what it handled, together
 * @param effects what came out, with the rules that were applied
 */
public record Step(long server, List<Input> inputs, Effects effects) {}
