/**
 * Scenario tests of this project's server and client, which {@link io.raftkv.jepsen.selftest.SelfTest} lists. They depend on the
 * worlds that run them, so the worlds find them with a {@link java.util.ServiceLoader}.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.selftest;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
