package io.raftkv.raft.exercise.command;

import static io.raftkv.common.LoopbackServer.HTML;
import static io.raftkv.common.LoopbackServer.TEXT;
import static io.raftkv.common.LoopbackServer.send;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.raftkv.common.LoopbackServer;
import io.raftkv.common.RecentEvents;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.raft.exercise.course.Unusable;
import io.raftkv.raft.exercise.stage.LiveRun;
import io.raftkv.raft.exercise.stage.Program;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the live page of a {@link LiveRun}, with the routes that a local cluster has for it: {@code live}, {@code events},
 * {@code command} and {@code reply}. It listens on loopback only, and answers only below a secret path.
 */
final class LiveServer implements AutoCloseable {
    /** Simulated time is slower than real time, because nobody can watch an election of 150 ms. */
    private static final int TICK_MILLIS = 40;

    private static final int SIMULATED_MILLIS = 10;
    private static final int SIMULATED_MILLIS_IN_SLOW_MOTION = 1;
    private static final int KEPT_EVENTS = 3_000;
    private static final int MAX_COMMAND_BYTES = 4 << 10;

    /** @param subject a server or the network, whose whole state the event has */
    private record Event(String subject, String json) {}

    private final Deque<Event> history = new ArrayDeque<>();

    /** Of the events that have left the history, the last one about each subject. */
    private final Map<String, String> earlier = new LinkedHashMap<>();

    private final RecentEvents recent = new RecentEvents();
    private final String page;
    private final LiveRun run;
    private final LoopbackServer server;
    private volatile boolean isSlowMotion;

    /** Starts the processes, and serves on a free port. */
    LiveServer(Program program) throws IOException {
        page = ExplorerPage.of("", new ExplorerPage.Code("your Raft", program.ownSources()));
        run = new LiveRun(program, this::publish);
        server = LoopbackServer.withToken();
        server.start("open the address that 'exercise cluster' has printed", this::handle);
    }

    String address() {
        return server.address().resolve("live").toString();
    }

    /** Lets time pass until the thread is interrupted. */
    void runClock() throws InterruptedException {
        while (true) {
            Thread.sleep(TICK_MILLIS);
            run.run(isSlowMotion ? SIMULATED_MILLIS_IN_SLOW_MOTION : SIMULATED_MILLIS);
        }
    }

    private synchronized void publish(List<Map<String, ?>> lines) {
        for (var rest = lines.iterator(); rest.hasNext(); ) {
            Map<String, ?> line = rest.next();
            String json =
                    PlainJson.write(Map.of("line", line, "about", line.containsKey("log") ? rest.next() : Map.of()));
            history.add(new Event(String.valueOf(line.get("server")), json));
            if (history.size() > KEPT_EVENTS) {
                Event oldest = history.remove();
                earlier.remove(oldest.subject());
                earlier.put(oldest.subject(), oldest.json());
            }
            broadcast(json);
        }
    }

    private synchronized void broadcast(String json) {
        recent.add(json);
    }

    private synchronized String eventsAfter(@Nullable String position) {
        return recent.after(position, () -> {
            var events = new ArrayList<>(earlier.values());
            history.forEach(event -> events.add(event.json()));
            events.add(present());
            return events;
        });
    }

    private String present() {
        return PlainJson.write(
                Map.of("present", Map.of("paused", List.of(), "faults", List.of(), "isSlowMotion", isSlowMotion)));
    }

    private void handle(HttpExchange exchange) throws IOException {
        switch (exchange.getRequestMethod() + " " + server.pathOf(exchange)) {
            case "GET live" -> send(exchange, 200, HTML, page);
            case "GET events" ->
                send(exchange, 200, TEXT, eventsAfter(exchange.getRequestURI().getRawQuery()));
            case "GET reply" -> server.sendReply(exchange);
            case "POST command" -> {
                String json = new String(exchange.getRequestBody().readNBytes(MAX_COMMAND_BYTES), UTF_8);
                server.execute(exchange, () -> replyTo(json));
            }
            default -> send(exchange, 404, TEXT, "there is only the page 'live' here");
        }
    }

    private LoopbackServer.Reply replyTo(String json) {
        try {
            return new LoopbackServer.Reply(200, execute(json));
        } catch (Unusable refused) {
            return new LoopbackServer.Reply(400, String.valueOf(refused.getMessage()));
        } catch (IllegalArgumentException malformed) {
            return new LoopbackServer.Reply(400, "a command must be a JSON array of words, of at most 4 KiB");
        }
    }

    private String execute(String json) {
        if (!(PlainJson.read(json) instanceof List<?> given) || given.isEmpty()) {
            throw new IllegalArgumentException("no words");
        }
        List<String> words = given.stream().map(String::valueOf).toList();
        if (!words.getFirst().equals("slow-motion")) {
            return run.execute(words).join();
        }
        isSlowMotion = words.getLast().equals("on");
        broadcast(present());
        return "OK";
    }

    @Override
    public void close() {
        server.close();
        run.close();
    }
}
