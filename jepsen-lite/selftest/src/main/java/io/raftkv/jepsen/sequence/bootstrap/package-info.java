/** An operator creates, wipes, restores and recovers clusters. No sequence may split a cluster, or drop writes silently. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.bootstrap;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
