/** The lessons, one class each. {@link io.raftkv.jepsen.lesson.script.Lessons} has their order. */
package io.raftkv.jepsen.lesson.script;
