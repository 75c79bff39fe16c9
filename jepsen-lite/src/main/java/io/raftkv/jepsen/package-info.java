/**
 * The tester. Clients use a replicated store while faults happen, their operations are recorded as a {@link
 * io.raftkv.jepsen.history}, {@link io.raftkv.jepsen.checker}s judge it, and {@link io.raftkv.jepsen.report} shows it.
 * Start with {@link io.raftkv.jepsen.run.TestSpec}, which describes a test, and the two worlds that can run it: {@link
 * io.raftkv.jepsen.sim.SimulatedWorld} and {@link io.raftkv.jepsen.process.ProcessWorld}.
 *
 * <p>The general tester is in {@code campaign}, {@code run}, {@code real}, {@code system}, {@code node}, {@code net} and {@code os}.
 * It does not depend on the packages that know particular servers: {@code etcd}, {@code sim}, {@code sequence} and {@code selftest}.
 */
package io.raftkv.jepsen;
