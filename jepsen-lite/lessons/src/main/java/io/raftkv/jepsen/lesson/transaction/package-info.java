/** Two ways to change data in two stores together: two-phase commit, and a saga. */
package io.raftkv.jepsen.lesson.transaction;
