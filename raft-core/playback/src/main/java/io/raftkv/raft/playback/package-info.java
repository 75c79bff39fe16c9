/**
 * Shows recordings of servers in a browser: {@link io.raftkv.raft.playback.ExplorerPage} makes one HTML file that plays a
 * {@link io.raftkv.raft.node.Recording} back. The page's own files are the resources of this package.
 */
@Internal
package io.raftkv.raft.playback;

import io.raftkv.common.Internal;
