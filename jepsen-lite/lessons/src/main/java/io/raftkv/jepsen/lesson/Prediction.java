package io.raftkv.jepsen.lesson;

import java.util.List;

/** A question that the reader has been asked. */
public final class Prediction {

    private final Scene scene;
    private final List<String> options;

    Prediction(Scene scene, List<String> options) {
        this.scene = scene;
        this.options = options;
    }

    /**
     * Answers the question with what has happened.
     *
     * @param outcome one of the options
     * @param because the reason
     * @throws IllegalStateException if no option says that
     */
    public void turnsOut(String outcome, String because) {
        int option = options.indexOf(outcome);
        if (option < 0) {
            throw new IllegalStateException("it turned out to be '" + outcome + "', which is not among " + options);
        }
        scene.add(new Step.TurnedOut(option, because));
    }
}
