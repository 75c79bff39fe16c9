/**
 * Shows a running local cluster. Each server writes a trace of its Raft steps to a file. The {@link
 * io.raftkv.server.localcluster.live.LiveTrace} follows these files, merges them, and tells the important steps in
 * sentences. The {@link io.raftkv.server.localcluster.live.PageServer} streams it to the explorer in a browser, and
 * passes the page's commands on.
 */
@NullMarked
package io.raftkv.server.localcluster.live;

import org.jspecify.annotations.NullMarked;
