/**
 * Plays a run for the explorer's page, and shows it as JSON. {@link io.raftkv.raft.playback.view.Explorer} runs in the browser,
 * compiled to JavaScript, or in the JVM with a student's core.
 */
@Internal
package io.raftkv.raft.playback.view;

import io.raftkv.common.Internal;
