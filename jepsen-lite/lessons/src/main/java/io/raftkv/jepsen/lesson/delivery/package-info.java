/** What a client can do about a write whose answer does not arrive. */
package io.raftkv.jepsen.lesson.delivery;
