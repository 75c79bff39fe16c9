/**
 * A test as a whole: its description ({@link io.raftkv.jepsen.run.TestSpec}), its course ({@link
 * io.raftkv.jepsen.run.internal.Runner}) in any {@link io.raftkv.jepsen.run.World}, and its result ({@link
 * io.raftkv.jepsen.run.TestResult}).
 */
package io.raftkv.jepsen.run;
