/** The three stages that an entry passes: {@code ConsensusLoop}, {@code LogWriter} and {@code Applier}. Start at the first. */
@Internal
package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.common.Internal;
