/** Shows recorded lessons: on the terminal, and on a page for a browser. */
package io.raftkv.jepsen.lesson.show;
