package io.raftkv.raft.exercise.command;

import static io.raftkv.common.LoopbackServer.HTML;
import static io.raftkv.common.LoopbackServer.TEXT;
import static io.raftkv.common.LoopbackServer.send;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.raftkv.common.LoopbackServer;
import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Folder;
import io.raftkv.raft.exercise.course.Unusable;
import io.raftkv.raft.exercise.judge.CompiledCore;
import io.raftkv.raft.exercise.judge.Playground;
import io.raftkv.raft.exercise.judge.Verdict;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the explorer with a student's core. The core runs in this JVM, so it can use all of Java and needs no compiler for
 * browsers. Each load of the page reads the sources again. The server listens on loopback only, and answers only below a
 * secret path.
 */
final class PlayServer implements AutoCloseable {

    /** A core that compiles, and its page. */
    private record Loaded(Core core, Playground playground, String page) {}

    private record Answer(int status, String type, String body) {
        static Answer text(int status, String body) {
            return new Answer(status, TEXT, body);
        }
    }

    /** Stands in for the compiled core. Each request names the whole run, so several tabs do not disturb each other. */
    private static final String CORE_SCRIPT = """
            var raftCores = {"": (() => {
                let size = 3, elections = "WITH_PRE_VOTE", done = [];
                function ask(question, actions, action = "") {
                    const request = new XMLHttpRequest();
                    request.open("POST", question, false);
                    try {
                        request.send([size, elections, actions, action].join(" "));
                    } catch {
                        alert("The command 'exercise play' has ended. Run it again, and open the address that it prints.");
                    }
                    if (request.status !== 200) {
                        throw new Error(request.responseText);
                    }
                    return request.responseText;
                }
                return {
                    begin(newSize, newElections) {
                        [size, elections, done] = [newSize, newElections, []];
                        return ask("act", "");
                    },
                    repeat: actions => done.push(...actions.split(".")),
                    act(action) {
                        const view = ask("act", done.join("."), action);
                        if (!JSON.parse(view).impossible) {
                            done.push(action);
                        }
                        return view;
                    },
                    shorten: (sameSize, actions) => ask("shorten", actions),
                    script: (sameSize, actions) => ask("script", actions),
                    play: text => ask("play", "", encodeURIComponent(text.toWellFormed())),
                    rules: () => ask("rules", ""),
                };
            })()};
            """;

    private static final Pattern QUESTION = Pattern.compile("([1-9]) (WITH_PRE_VOTE|WITHOUT_PRE_VOTE) (\\S*) (\\S*)");
    private static final int MAX_QUESTION_BYTES = 16 << 20;

    private final Folder folder;
    private final LoopbackServer server;

    /** Guarded by this. */
    private @Nullable Loaded loaded;

    /** Starts to serve on a free port. */
    PlayServer(Folder folder) throws IOException {
        this.folder = folder;
        this.server = LoopbackServer.withToken();
        server.start("open the address that 'exercise play' has printed", this::handle);
    }

    /** The address of the page. */
    String address() {
        return server.address().toString();
    }

    private void handle(HttpExchange exchange) throws IOException {

        Answer answer;
        try {
            answer = answer(exchange);
        } catch (Unusable | IOException | IllegalStateException | IllegalArgumentException trouble) {
            answer = Answer.text(500, String.valueOf(trouble.getMessage()));
        }
        send(exchange, answer.status(), answer.type(), answer.body());
    }

    private synchronized Answer answer(HttpExchange exchange) throws IOException {
        String wanted = server.pathOf(exchange);
        if (wanted.isEmpty()) {
            return page();
        }
        if (wanted.equals("lessons.html")) {
            return Answer.text(
                    404, "These lessons do not use your core. In raft-kv, run: jepsen-lite/bin/jepsen-lite lesson");
        }
        var question = QUESTION.matcher(new String(exchange.getRequestBody().readNBytes(MAX_QUESTION_BYTES), UTF_8));
        if (loaded == null || !question.matches()) {
            return Answer.text(404, "there is no such page");
        }
        Playground playground = loaded.playground();
        var run = new Playground.Run(Integer.parseInt(question.group(1)), question.group(2), question.group(3));
        return switch (wanted) {
            case "act" -> Answer.text(200, playground.act(run, question.group(4)));
            case "shorten" -> Answer.text(200, playground.shorten(run));
            case "script" -> Answer.text(200, playground.script(run));
            case "play" -> Answer.text(200, playground.play(URLDecoder.decode(question.group(4), UTF_8)));
            case "rules" -> Answer.text(200, playground.rules());
            default -> Answer.text(404, "there is no such page");
        };
    }

    private Answer page() throws IOException {
        Core core = folder.core();
        if (loaded == null || !loaded.core().files().equals(core.files())) {
            var compiled = CompiledCore.of(core);
            if (!compiled.errors().isEmpty()) {
                List<String> errors = VerdictText.of(new Verdict.NotRunnable(compiled.errors()), folder);
                return Answer.text(500, String.join("\n", errors) + "\n\nCorrect it, and reload this page.");
            }
            Playground playground = compiled.playground();
            try {
                playground.act(new Playground.Run(3, "WITH_PRE_VOTE", ""), "");
            } catch (RuntimeException cannotStart) {
                return Answer.text(
                        500, "A server cannot start: " + cannotStart + "\n\nCorrect it, and reload this page.");
            }
            String page = ExplorerPage.of(
                    CORE_SCRIPT,
                    List.of(),
                    playground.recordedLessons(),
                    folder.exercise().codeOf(core));
            loaded = new Loaded(core, playground, page);
        }
        return new Answer(200, HTML, loaded.page());
    }

    @Override
    public void close() {
        server.close();
    }
}
