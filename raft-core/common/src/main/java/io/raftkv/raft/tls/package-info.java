/**
 * TLS from PEM files, which are read again when they change. The transport and the client use this for their
 * connections, and a program can use it for its own ports.
 */
package io.raftkv.raft.tls;
