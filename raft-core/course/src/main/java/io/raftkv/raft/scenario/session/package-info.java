/** The client sessions of the scenarios' state machine. Students write them in an exercise, so they use only the JDK. */
@Internal
package io.raftkv.raft.scenario.session;

import io.raftkv.common.Internal;
