/**
 * Runs the parts of a server, shares threads between keyspaces, and closes everything in order.
 */
package io.raftkv.server.lifecycle;
