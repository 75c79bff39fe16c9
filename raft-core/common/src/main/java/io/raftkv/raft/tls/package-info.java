/** The options of TLS, which the transport and the client share. */
package io.raftkv.raft.tls;
