/**
 * {@code kvctl diagnose} for running clusters. {@link io.raftkv.client.ctl.diagnose.Survey} gathers facts, and {@link
 * io.raftkv.client.ctl.diagnose.Diagnosis} judges them without any input or output. A fact that a server does not
 * report, because it is older or an etcd, never leads to a finding.
 */
@Internal
package io.raftkv.client.ctl.diagnose;

import io.raftkv.common.Internal;
