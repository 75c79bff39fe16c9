/**
 * Bugs to inject into Raft on purpose: to see what each rule is good for, and to test the testers. A {@link
 * io.raftkv.raft.mistake.Mistake} replaces some text in the sources. {@link io.raftkv.raft.mistake.Mistakes} lists those of
 * the algorithm. Nothing here changes the library itself.
 */
@Internal
package io.raftkv.raft.mistake;

import io.raftkv.common.Internal;
