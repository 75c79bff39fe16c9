/** Ways to divide keys among partitions, so that a client can compute where a key is. */
package io.raftkv.jepsen.lesson.partition;
