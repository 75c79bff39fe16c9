/**
 * The scenarios, one per class. {@link io.raftkv.raft.scenario.script.Catalogue} lists them in the best order for
 * reading.
 */
@Internal
package io.raftkv.raft.scenario.script;

import io.raftkv.common.Internal;
