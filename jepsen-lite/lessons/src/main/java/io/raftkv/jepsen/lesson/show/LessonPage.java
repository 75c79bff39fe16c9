package io.raftkv.jepsen.lesson.show;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftkv.jepsen.lesson.Excerpt;
import io.raftkv.jepsen.lesson.Lesson;
import io.raftkv.jepsen.lesson.Recording;
import io.raftkv.jepsen.lesson.Step;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.util.List;

/** Writes a page that plays recorded lessons in a browser. It is one file and needs no server. */
public final class LessonPage {

    private static final Gson GSON = new Gson();

    private LessonPage() {}

    /** The page with these lessons, in this order. */
    public static String of(List<Recording> lessons) throws IOException {
        var recordings = new JsonArray();
        var sources = new JsonObject();
        for (Recording lesson : lessons) {
            recordings.add(json(lesson));
            for (Class<?> type : lesson.about().sources()) {
                sources.addProperty(
                        type.getSimpleName(), String.join("\n", Excerpt.of(type).lines()));
            }
        }
        return read("lessons.html")
                .replace(
                        "{{style.css}}",
                        ExplorerPage.resource("style.css") + ExplorerPage.resource("diagram.css") + read("lessons.css"))
                .replace("{{lessons}}", embedded(recordings))
                .replace("{{sources}}", embedded(sources))
                .replace(
                        "{{scripts}}",
                        ExplorerPage.resource("dom.js")
                                + ExplorerPage.resource("source.js")
                                + ExplorerPage.resource("diagram.js")
                                + read("lessons.js"));
    }

    private static JsonObject json(Recording recording) {
        var about = recording.about();
        var json = new JsonObject();
        json.addProperty("name", about.name());
        json.addProperty("title", about.title());
        json.addProperty("chapters", Lesson.BOOK + ", " + about.chapters());
        json.addProperty("introduction", about.introduction());
        json.addProperty("conclusion", about.conclusion());
        json.add(
                "sources",
                GSON.toJsonTree(
                        about.sources().stream().map(Class::getSimpleName).toList()));
        var scenes = new JsonArray();
        for (Recording.Part scene : recording.scenes()) {
            var one = new JsonObject();
            one.addProperty("title", scene.title());
            one.add("processes", GSON.toJsonTree(scene.processes()));
            var steps = new JsonArray();
            scene.steps().forEach(step -> steps.add(json(step)));
            one.add("steps", steps);
            scenes.add(one);
        }
        json.add("scenes", scenes);
        return json;
    }

    /** The fields of a step, and its kind. */
    private static JsonObject json(Step step) {
        JsonObject json = GSON.toJsonTree(step).getAsJsonObject();
        json.addProperty("kind", step.getClass().getSimpleName());
        return json;
    }

    /** JSON that can stand in a script element. */
    private static String embedded(Object json) {
        return GSON.toJson(json).replace("</", "<\\/");
    }

    private static String read(String file) throws IOException {
        try (var resource = LessonPage.class.getResourceAsStream(file)) {
            if (resource == null) {
                throw new IllegalStateException(file + " is not in the jar; build jepsen-lite again");
            }
            return new String(resource.readAllBytes(), UTF_8);
        }
    }
}
