package io.raftkv.jepsen.report.internal;

import com.google.gson.Gson;
import io.raftkv.jepsen.report.MessageDiagram;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.raft.playback.ExplorerPage;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Gives a {@link MessageDiagram} to the explorer's script, which draws it in the browser, and adds the same as text. */
final class MessageFigure {

    /** So much fits across the picture. */
    private static final int LONGEST_LABEL = 110;

    private static final String DRAW = """
            const root = document.getElementById("message-diagram");
            const scene = JSON.parse(root.dataset.scene);
            new Diagram(root).show(scene, scene.steps.length, scene.steps.length);
            """;

    private MessageFigure() {}

    static void write(MessageDiagram diagram, Markup html) {
        var scene = Map.of(
                "processes",
                diagram.servers().stream().map(diagram.names()::apply).toList(),
                "steps",
                IntStream.range(0, diagram.rows().size())
                        .mapToObj(at -> stepOf(diagram, at))
                        .toList());
        html.open("figure")
                .open("style")
                .verbatim(ExplorerPage.resource("diagram.css"))
                .close()
                .open("div", "class", "drawing", "tabindex", "0")
                .element("div", "", "id", "message-diagram", "data-scene", new Gson().toJson(new TreeMap<>(scene)))
                .close()
                .script("(() => {\n" + ExplorerPage.resource("dom.js") + ExplorerPage.resource("diagram.js") + DRAW
                        + "})();")
                .element(
                        "figcaption",
                        diagram.caption()
                                + " Time goes down, and counts from the beginning of the run. An arrow ends where its message arrived;"
                                + " its slope means nothing. A cross ✗ marks a lost one, and a dotted line a server that does not run.")
                .close();
        html.open("details")
                .element("summary", "The messages as text")
                .element("pre", String.join("\n", diagram.lines()), "tabindex", "0", "class", "diagram")
                .close();
    }

    private static Map<String, Object> stepOf(MessageDiagram diagram, int at) {
        MessageRow row = diagram.rows().get(at);
        var step = new TreeMap<String, Object>(Map.of("kind", "Happened", "time", row.time()));
        String text = row.text();
        switch (row) {
            case MessageRow.Arrow arrow -> {
                step.putAll(Map.of(
                        "kind", "Message",
                        "from", diagram.names().apply(arrow.from()),
                        "to", diagram.names().apply(arrow.to()),
                        "ended", arrow.time(),
                        "sentAfter", at - 1,
                        "isLost", arrow.isLost()));
                text += arrow.isLost() ? " (" + arrow.loss() + ")" : "";
            }
            case MessageRow.Note note -> {
                if (note.server() != 0) {
                    step.put("process", diagram.names().apply(note.server()));
                }
                if (note.change() != MessageRow.Change.NONE) {
                    step.put("isRunning", note.change() == MessageRow.Change.STARTS);
                }
            }
            case MessageRow.LeftOut _ -> {}
        }
        step.put("text", ValueText.shortened(text, LONGEST_LABEL));
        return step;
    }
}
