/**
 * Tests any program that speaks Maelstrom's protocol: JSON messages, one on each line of its standard input and output. The
 * tester starts a process for each node, and is their network, their clients and their services. {@code docs/maelstrom.md} is the
 * manual.
 *
 * <p>One thread does everything, in the order of an {@code EventQueue} that follows from the seed. After each delivery it waits
 * until the node has nothing more to say, so a program that decides only by its input repeats its run exactly; see {@link
 * io.raftkv.jepsen.node.Timing}. Start reading at {@link io.raftkv.jepsen.node.NodeWorld}.
 */
package io.raftkv.jepsen.node;
