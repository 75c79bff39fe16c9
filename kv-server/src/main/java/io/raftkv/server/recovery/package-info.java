/**
 * Reads the data directories of stopped servers without changing them, and makes a new cluster from what they hold. The
 * survivors become a backup, which is then restored like any other.
 */
package io.raftkv.server.recovery;
