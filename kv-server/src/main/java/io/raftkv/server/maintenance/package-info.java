/**
 * Limits the size of the cluster's data, checks it for corruption, and tells the operator when to step in. {@link
 * io.raftkv.server.maintenance.Alarms} raises and clears alarms, {@link io.raftkv.server.maintenance.QuotaWatch} compares the
 * size of this member's store with its quota, {@link io.raftkv.server.maintenance.AutoCompaction} discards history, and
 * {@link io.raftkv.server.maintenance.CorruptionCheck} compares the members' data. Independent of gRPC.
 */
package io.raftkv.server.maintenance;
