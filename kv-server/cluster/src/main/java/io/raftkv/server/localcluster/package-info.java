/**
 * Runs a cluster on one machine with one command. {@link io.raftkv.server.localcluster.ClusterCommand} starts the
 * servers as separate processes, or all in one JVM for a debugger. The processes are recorded in a file in the data
 * directory, {@link io.raftkv.server.localcluster.ClusterFile}, so any terminal can inspect, stop, kill, pause and
 * restart them. The {@link io.raftkv.server.localcluster.Supervisor} cuts their links and serves the live page.
 */
package io.raftkv.server.localcluster;
