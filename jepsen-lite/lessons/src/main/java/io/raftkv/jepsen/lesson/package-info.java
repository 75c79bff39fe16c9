/**
 * Lessons about distributed data that run on this project's servers in the simulation. Start with {@code
 * bin/jepsen-lite lesson}.
 *
 * <p>A {@link io.raftkv.jepsen.lesson.Lesson} plays one or more {@link io.raftkv.jepsen.lesson.Scene}s. A scene has
 * clusters, clients and a network of its own, and its time advances only while a client waits or the script lets it
 * pass. Everything that happens is written to a {@link io.raftkv.jepsen.lesson.Recording}, which the terminal and the page
 * show. The same lesson gives the same recording each time.
 *
 * <p>To write a lesson, add a class to {@code script} and to {@link io.raftkv.jepsen.lesson.script.Lessons}. The ideas
 * that a lesson is about, such as a vector clock or a coordinator, are small classes of their own that can be read without
 * the lesson.
 */
package io.raftkv.jepsen.lesson;
