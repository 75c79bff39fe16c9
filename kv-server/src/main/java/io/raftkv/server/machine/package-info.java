/**
 * What a server has once, however many keyspaces it carries: its membership, its disks and threads, and the shared
 * storage. Opens a {@link io.raftkv.server.replica.Replica} for each keyspace.
 */
package io.raftkv.server.machine;
