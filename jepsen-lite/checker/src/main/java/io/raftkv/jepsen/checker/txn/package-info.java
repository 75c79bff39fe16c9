/** Transactions, their dependency graph and Adya's anomalies, for the {@code AppendChecker}. */
@Internal
package io.raftkv.jepsen.checker.txn;

import io.raftkv.common.Internal;
