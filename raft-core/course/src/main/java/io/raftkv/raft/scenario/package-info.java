/**
 * Situations that teach Raft. Each scenario is a script that runs on real servers, checks its own claims, and prints a
 * transcript. Start with {@link io.raftkv.raft.scenario.ThreeServers} in a debugger, or with {@code bin/scenario list}.
 *
 * <p>A {@link io.raftkv.raft.scenario.Scenario} plays on a {@link io.raftkv.raft.scenario.Stage}. Its servers, disks,
 * clocks and network are those of the simulator in {@link io.raftkv.raft.sim}, but nothing important is left to chance:
 * time advances only when the script says so, and the script decides which messages arrive, wait or are lost. An {@link
 * io.raftkv.raft.scenario.Audience} receives all events. A {@code Referee} checks the paper's five guarantees
 * continuously.
 *
 * <p>To write a scenario, add a class to {@code script}. It creates servers, makes things happen ({@link
 * io.raftkv.raft.scenario.Server}, {@link io.raftkv.raft.scenario.Network}), advances the time, and checks the results
 * with {@code expect}. Adding it to the {@code Catalogue} makes it a command and a test. It must have the same outcome
 * for every seed.
 */
package io.raftkv.raft.scenario;
