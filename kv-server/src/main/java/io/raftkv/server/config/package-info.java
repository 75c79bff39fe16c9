/**
 * The settings of a server, and where they come from: flags, environment variables, and the configuration file,
 * with the names that etcd uses. {@link io.raftkv.server.config.ServerFlags} lists the flags.
 */
package io.raftkv.server.config;
