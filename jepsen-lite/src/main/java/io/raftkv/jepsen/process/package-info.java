/**
 * Tests with real processes: servers with real sockets, files and clocks, and the faults that are possible with them.
 * Start with {@link io.raftkv.jepsen.process.ProcessWorld}. Each run creates a {@link io.raftkv.jepsen.process.TempDirectory},
 * which cleans up at the end, a {@link io.raftkv.jepsen.process.ProcessNetwork} between the servers, and the servers
 * themselves, which run a {@link io.raftkv.jepsen.process.Program}. {@link io.raftkv.jepsen.process.ClientThread}s
 * then perform the workload while {@link io.raftkv.jepsen.process.ProcessNemesis} carries out the schedule. A search
 * takes its tests from {@link io.raftkv.jepsen.process.ProcessDraw}.
 *
 * <p>Servers that a file describes use the same network and nemesis. For those, start with
 * {@link io.raftkv.jepsen.process.SystemWorld}.
 */
@NullMarked
package io.raftkv.jepsen.process;

import org.jspecify.annotations.NullMarked;
