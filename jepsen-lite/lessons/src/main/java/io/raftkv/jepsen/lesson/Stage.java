package io.raftkv.jepsen.lesson;

import java.util.ArrayList;
import java.util.List;

/** Where a lesson plays its scenes, one after the other. */
public final class Stage {

    private final List<Scene> scenes = new ArrayList<>();

    private Stage() {}

    /** Plays a lesson and returns everything that happened. */
    public static Recording play(Lesson lesson) {
        var stage = new Stage();
        lesson.play(stage);
        return new Recording(
                lesson.about(), stage.scenes.stream().map(Scene::recorded).toList());
    }

    /** Begins the next scene, in a new world with a time of its own. */
    public Scene scene(String title) {
        var scene = new Scene(title);
        scenes.add(scene);
        return scene;
    }
}
