/**
 * A run of real processes of any kind. {@link io.raftkv.jepsen.real.RealRun} drives the clients and the nemesis, and a
 * {@link io.raftkv.jepsen.real.Target} supplies everything that depends on the kind of server.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.real;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
