/**
 * Routing: how a request finds its keyspace. {@link io.raftkv.server.api.route.Routes} leads it to a replica on this
 * machine, or has it forwarded to another machine.
 */
package io.raftkv.server.api.route;
