package io.raftkv.raft.exercise.command;

import static io.raftkv.common.LoopbackServer.HTML;
import static io.raftkv.common.LoopbackServer.TEXT;
import static io.raftkv.common.LoopbackServer.send;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.raftkv.common.LoopbackServer;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.raft.exercise.course.Unusable;
import io.raftkv.raft.exercise.stage.LiveRun;
import io.raftkv.raft.exercise.stage.Program;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the live page of a {@link LiveRun}, with the routes that a local cluster has for it: {@code live}, {@code events} and
 * {@code command}. It listens on loopback only, and answers only below a secret path.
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

    private final Set<BlockingQueue<String>> pages = ConcurrentHashMap.newKeySet();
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

    /** A page that has fallen behind is disconnected, and begins again. */
    private void broadcast(String json) {
        pages.removeIf(events -> !events.offer(json));
    }

    private synchronized BlockingQueue<String> subscribe() {
        var events = new ArrayBlockingQueue<String>(2 * KEPT_EVENTS);
        events.addAll(earlier.values());
        history.forEach(event -> events.add(event.json()));
        events.add(present());
        pages.add(events);
        return events;
    }

    private String present() {
        return PlainJson.write(Map.of(
                "present",
                Map.of("keys", Map.of(), "paused", List.of(), "faults", List.of(), "isSlowMotion", isSlowMotion)));
    }

    private void handle(HttpExchange exchange) throws IOException {
        try {
            switch (exchange.getRequestMethod() + " " + server.pathOf(exchange)) {
                case "GET live" -> send(exchange, 200, HTML, page);
                case "GET events" -> stream(exchange);
                case "POST command" ->
                    send(
                            exchange,
                            200,
                            TEXT,
                            execute(new String(exchange.getRequestBody().readNBytes(MAX_COMMAND_BYTES), UTF_8)));
                default -> send(exchange, 404, TEXT, "there is only the page 'live' here");
            }
        } catch (Unusable refused) {
            send(exchange, 400, TEXT, String.valueOf(refused.getMessage()));
        } catch (IllegalArgumentException malformed) {
            send(exchange, 400, TEXT, "a command must be a JSON array of words, of at most 4 KiB");
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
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

    private void stream(HttpExchange exchange) throws IOException, InterruptedException {
        var events = subscribe();
        try {
            LoopbackServer.sendEvents(exchange, events, () -> pages.contains(events));
        } finally {
            pages.remove(events);
        }
    }

    @Override
    public void close() {
        server.close();
        run.close();
    }
}
