/** The data structures of the {@code LinearizationSearch}. */
@Internal
package io.raftkv.jepsen.checker.search;

import io.raftkv.common.Internal;
