/** The lessons, one class each. {@link io.raftkv.jepsen.lesson.script.Lessons} has their order. */
@Internal
package io.raftkv.jepsen.lesson.script;

import io.raftkv.common.Internal;
