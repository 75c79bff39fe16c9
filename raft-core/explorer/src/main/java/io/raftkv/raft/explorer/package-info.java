/**
 * A page on which a student steps through the Raft core. {@link io.raftkv.raft.playback.view.Explorer} plays a run and shows
 * it as JSON; {@link io.raftkv.raft.explorer.Page} makes that available to the scripts of {@code raft-playback}, which
 * draw it. {@code build} compiles all of it to one file.
 */
package io.raftkv.raft.explorer;
