/** One simulated server of etcd's API, and the connections of its clients. */
@Internal
package io.raftkv.jepsen.sim.machine;

import io.raftkv.common.Internal;
