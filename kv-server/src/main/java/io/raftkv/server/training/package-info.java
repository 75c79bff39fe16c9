/**
 * Prepares the first start of a server on a machine: runs three servers for a while, and records which classes they load and
 * which methods they use, so that later starts are faster. See {@code kv-server/bin/.run.sh}.
 */
package io.raftkv.server.training;
