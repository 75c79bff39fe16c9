package io.raftkv.jepsen.lesson;

import java.util.List;

/** A lesson that runs: a question about distributed data, answered by real servers. */
public interface Lesson {

    /** The textbook that the lessons accompany. Other editions have other chapters. */
    String BOOK = "Designing Data-Intensive Applications, first edition";

    /**
     * The texts around a lesson. Paragraphs are separated by an empty line; lines are wrapped when they are shown.
     *
     * @param name name on the command line: lower case, words joined by {@code -}
     * @param title the title
     * @param chapters where {@link #BOOK} treats the subject, such as {@code chapter 5}
     * @param introduction the question, before anything happens
     * @param conclusion what to remember
     * @param sources the classes to read, the most important one first
     */
    record About(
            String name,
            String title,
            String chapters,
            String introduction,
            String conclusion,
            List<Class<?>> sources) {}

    /** The texts. */
    About about();

    /** Plays all scenes. */
    void play(Stage stage);
}
