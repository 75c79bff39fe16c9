package io.raftkv.raft.exercise.stage;

import io.raftkv.raft.exercise.course.Unusable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Three processes of a student's program, in a run that a person steers. The judge is still their network, clock and disk, so it
 * names the first rule that they break. Thread-safe.
 */
public final class LiveRun implements AutoCloseable {
    /** In simulated time. */
    private static final int PATIENCE_MILLIS = 1_500;

    private static final int MAX_TEXT = 40;

    private record Pending(Clients.Request request, Server server, long deadline, CompletableFuture<String> answer) {}

    private final Processes processes;
    private final Cluster cluster;
    private final Moves moves;
    private final SourceLines source;
    private final Consumer<List<Map<String, ?>>> page;
    private final List<Pending> pending = new ArrayList<>();
    private final Set<String> isolated = new TreeSet<>();

    // The program knows only integers.
    private final Map<String, Integer> keys = new HashMap<>();
    private final Map<Integer, String> values = new HashMap<>();

    /** @param page gets the lines of the recording as they happen; a step and the line about it come together */
    public LiveRun(Program program, Consumer<List<Map<String, ?>>> page) throws IOException {
        this.page = page;
        processes = new Processes(program.tracingCommand(), program.ownSources().keySet());
        source = new SourceLines(program.ownSources());
        cluster = new Cluster(new Script(Stage.SNAPSHOT, "live", 3, List.of()), processes, true);
        moves = new Moves(cluster);
        cluster.servers.forEach(server -> play("restart " + numberOf(server)));
    }

    /** Lets simulated time pass. */
    public synchronized void run(int millis) {
        cluster.allowMoreSteps();
        play("run " + millis);
        moves.network().forgetHistory();
        pending.removeIf(this::answer);
    }

    /**
     * Executes a command of the live page: {@code heal}; {@code isolate}, {@code kill} or {@code restart} with a server; or
     * {@code get} or {@code put} with a server, a key and for a put a value. Returns what the person is told.
     *
     * @throws Unusable if there is no such command or server
     */
    public synchronized CompletableFuture<String> execute(List<String> words) {
        switch (words.getFirst() + "/" + (words.size() - 1)) {
            case "heal/0" -> {
                isolated.clear();
                play("heal");
            }
            case "isolate/1" -> {
                isolated.add(numberOf(server(words.get(1))));
                play("partition " + String.join(" ", isolated));
            }
            case "kill/1" -> kill(server(words.get(1)));
            case "restart/1" -> {
                processes.prepare(server(words.get(1)));
                play("restart " + numberOf(server(words.get(1))));
            }
            case "get/2", "put/3" -> {
                return request(server(words.get(1)), words.subList(2, words.size()));
            }
            default -> throw new Unusable("the commands are put, get, isolate, heal, kill and restart");
        }
        return CompletableFuture.completedFuture("OK");
    }

    private CompletableFuture<String> request(Server server, List<String> keyAndValue) {
        if (!server.isUp) {
            throw new Unusable(server + " is down; ask another server");
        } else if (keyAndValue.stream().anyMatch(text -> text.length() > MAX_TEXT)) {
            throw new Unusable("a key or a value may have at most " + MAX_TEXT + " characters");
        } else if (cluster.clients.all().size() >= Cluster.MAX_ENTRIES / 2) {
            throw new Unusable("this cluster has had " + Cluster.MAX_ENTRIES / 2 + " requests; start it again");
        }
        keys.putIfAbsent(keyAndValue.getFirst(), keys.size() + 1);
        var request = cluster.clients.create(
                keyAndValue.size() == 1 ? "read" : "write", keys.getOrDefault(keyAndValue.getFirst(), 0));
        request.label = String.join("=", keyAndValue);
        if (keyAndValue.size() > 1) {
            values.put(request.value, keyAndValue.getLast());
        }
        pending.add(new Pending(request, server, cluster.now + PATIENCE_MILLIS, new CompletableFuture<>()));
        show(() -> moves.ask(server, request));
        return pending.getLast().answer();
    }

    /** Returns false if the client still waits. */
    private boolean answer(Pending waiting) {
        var request = waiting.request();
        if (request.heard != null) {
            return waiting.answer()
                    .complete(
                            request.heard.equals("write_ok")
                                    ? "OK"
                                    : request.seenValue == Clients.NO_VALUE
                                            ? "no such key"
                                            : values.getOrDefault(request.seenValue, request.heard));
        } else if (request.isRefused) {
            return waiting.answer().complete("refused; ask the leader");
        }
        return cluster.now >= waiting.deadline()
                && waiting.answer()
                        .complete(
                                waiting.server().leads()
                                        ? "no answer, so the outcome is unknown"
                                        : "no answer; ask the leader");
    }

    private void kill(Server server) {
        processes.kill(server);
        play("crash " + numberOf(server));
    }

    private void play(String move) {
        show(() -> moves.play(move));
    }

    private void show(Runnable steps) {
        try {
            steps.run();
            page.accept(cluster.journal.take(cluster.clients, source, Optional.empty()));
        } catch (Violation violation) {
            // An earlier step may be to blame, but the page has that already.
            Server guilty = server(violation.server());
            page.accept(cluster.journal.take(cluster.clients, source, Optional.of(violation.at(guilty.lastStep))));
            if (EnumSet.of(PaperRule.RUNS, PaperRule.FORMAT, PaperRule.MILLISECONDS)
                    .contains(violation.rule())) {
                moves.play("drop");
                kill(guilty);
            } else {
                moves.goOn();
            }
        }
    }

    private Server server(String name) {
        return cluster.servers.stream()
                .filter(server -> server.name.equals(name))
                .findAny()
                .orElseThrow(() -> new Unusable("the servers are n1, n2 and n3"));
    }

    private static String numberOf(Server server) {
        return server.name.substring(1);
    }

    @Override
    public void close() {
        processes.close();
    }
}
