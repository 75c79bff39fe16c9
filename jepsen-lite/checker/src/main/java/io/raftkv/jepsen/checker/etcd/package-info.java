/** The rules for the responses of etcd's API, which {@code Reconstruction} applies in the order of their revisions. */
@Internal
package io.raftkv.jepsen.checker.etcd;

import io.raftkv.common.Internal;
