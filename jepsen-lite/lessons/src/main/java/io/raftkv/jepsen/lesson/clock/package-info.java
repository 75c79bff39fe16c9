/** Clocks that order events: physical, logical and hybrid ones. */
package io.raftkv.jepsen.lesson.clock;
