/**
 * The list of keyspaces and of the machines that carry them, as a value in the state machine of the first keyspace.
 * {@link io.raftkv.server.catalog.Catalog} is the value, {@code CatalogRules} says how a command changes it, and {@link
 * io.raftkv.server.catalog.CatalogRecords} stores it. The package {@code keyspace} acts on it.
 */
package io.raftkv.server.catalog;
