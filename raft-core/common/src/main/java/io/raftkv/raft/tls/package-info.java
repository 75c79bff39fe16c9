/**
 * TLS from PEM files, which are read again when they change. The transport uses this for connections between servers,
 * and a program can use it for its own ports.
 */
package io.raftkv.raft.tls;
