/** Turns snapshots and backups into the data of a new cluster or keyspace. */
package io.raftkv.server.backup.restore;
