/** Describes operations in the text of a verdict. */
@Internal
package io.raftkv.jepsen.checker.explain;

import io.raftkv.common.Internal;
