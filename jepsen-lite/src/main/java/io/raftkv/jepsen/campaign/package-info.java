/**
 * The runs of one command, in any world. A {@link io.raftkv.jepsen.campaign.Campaign} runs seeds, confirms and shrinks a failure,
 * and reports. {@link io.raftkv.jepsen.campaign.Coverage} is its plan, and {@code Tally} has the rule for its verdict.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.campaign;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
