/**
 * Bugs of real Raft systems. Each scenario creates the situation in which a system failed, and checks what happens here
 * instead. So it is also the test that would have caught the bug. The explanation says what went wrong there and why,
 * and names the guard that prevents it here. The Javadoc of the guard names the bug: search for {@code known bug}.
 * {@link io.raftkv.raft.scenario.script.bug.Museum} lists all of them.
 *
 * <p>The numbers are those of the systems' public issue trackers.
 */
@Internal
package io.raftkv.raft.scenario.script.bug;

import io.raftkv.common.Internal;
