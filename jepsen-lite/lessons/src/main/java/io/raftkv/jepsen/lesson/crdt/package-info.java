/** Conflict-free replicated data types: replicas change on their own, and agree when they have heard of each other. */
package io.raftkv.jepsen.lesson.crdt;
