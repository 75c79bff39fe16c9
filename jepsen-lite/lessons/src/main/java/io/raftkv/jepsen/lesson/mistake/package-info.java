/**
 * Classes with one deliberate bug each, for the reader of a lesson to find. The line is marked in the source, but not
 * where the lesson shows it.
 */
@Internal
package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.common.Internal;
