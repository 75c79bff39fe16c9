/** What a client remembers between its requests, so that it sees a store that makes sense. */
package io.raftkv.jepsen.lesson.session;
