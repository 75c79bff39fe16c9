/**
 * Reads the data directories of stopped servers without changing them, and makes a new cluster from what they hold. The
 * survivors become a backup, which is then restored like any other.
 *
 * <p>A damaged replica is used as far as possible: a log without its vote, a store without its log, or a log without
 * its store if it begins with the first entry or continues another replica. A missing or truncated file of the shared
 * database makes all stores in that database unusable.
 */
package io.raftkv.server.recovery;
