/** Compares which certificates this store and etcd accept. {@link io.raftkv.server.tls.TlsCases} generates the certificates. */
package io.raftkv.server.tls;
