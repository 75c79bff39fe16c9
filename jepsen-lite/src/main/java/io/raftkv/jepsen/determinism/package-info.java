/**
 * Finds the bugs of a user's state machine that make replicas differ. {@link io.raftkv.jepsen.determinism.Replay} applies
 * the commands of a run to new replicas, some of which begin with a snapshot, and compares them after each command.
 * {@code Causes} says why they differ.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.determinism;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
