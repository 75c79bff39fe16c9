package io.raftkv.jepsen.lesson;

import java.util.List;

/**
 * Everything that happened in a lesson, as data.
 *
 * @param about the texts of the lesson
 * @param scenes in their order
 */
public record Recording(Lesson.About about, List<Part> scenes) {

    /**
     * One scene.
     *
     * @param title what it shows
     * @param processes the clients and servers, in the order of their lines in the picture
     * @param steps in the order in which they happened
     */
    public record Part(String title, List<String> processes, List<Step> steps) {}
}
