package io.raftkv.jepsen.sequence;

import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One run of a sequence: its random choices, files and network, and the record of its steps. Any exception that a step throws is a
 * violation. A seed repeats the choices, but not the order of threads. Other threads may only call {@link #note} and {@link #newPath}.
 */
public final class SequenceRun {

    /** Does something, and checks the result. */
    @FunctionalInterface
    public interface Step {
        void run() throws Exception;
    }

    /** Is told what a run does. */
    public interface Listener {
        void begun(String step);

        void ended(String step);

        void noted(String text);
    }

    private final long seed;
    private final SplittableRandom random;
    private final Path directory;
    private final Listener listener;
    private final PeerNetwork network;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final AtomicInteger paths = new AtomicInteger();
    private boolean isInStep;

    /** The caller deletes the directory afterwards. */
    public SequenceRun(long seed, Path directory, Listener listener) {
        this.seed = seed;
        this.random = new SplittableRandom(seed).split();
        this.directory = directory;
        this.listener = listener;
        this.network = new PeerNetwork();
        resources.push(network);
    }

    /** A search uses successive seeds for each kind, so variants can take turns. */
    public long seed() {
        return seed;
    }

    public SplittableRandom random() {
        return random;
    }

    public boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public PeerNetwork network() {
        return network;
    }

    /** A path that does not exist yet, and ends with this name. */
    public Path newPath(String name) {
        return directory.resolve(paths.incrementAndGet() + "-" + name);
    }

    /** Runs a step as an operation of the history. Its name must not vary; within another step, it is only a note. */
    public void step(String name, Step step) throws Exception {
        if (isInStep) {
            note(name);
            step.run();
            return;
        }
        isInStep = true;
        listener.begun(name);
        step.run();
        listener.ended(name);
        isInStep = false;
    }

    /** Runs each step so many times, all in a random order. Unlike independent draws, that leaves none out. */
    public void shuffled(int times, Map<String, Step> steps) throws Exception {
        var all = new ArrayList<Map.Entry<String, Step>>();
        for (int i = 0; i < times; i++) {
            all.addAll(new TreeMap<>(steps).entrySet());
        }
        Collections.shuffle(all, random);
        for (var each : all) {
            step(each.getKey(), each.getValue());
        }
    }

    /** Records a detail, such as a command or a fault. A failure shows the last ones. */
    public void note(String text) {
        listener.noted(text);
    }

    /** Runs a call on a new thread. */
    public static <T> CompletableFuture<T> inBackground(Callable<T> call) {
        var result = new CompletableFuture<T>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                result.complete(call.call());
            } catch (Exception failure) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /**
     * Stops a server as SIGKILL would: its files stay as they are at a random moment, and its peers hear nothing after that. Clients may
     * still get answers while it stops, so the only voter of a group must have no open write. Afterwards the server's links work.
     */
    public void kill(int server, Path data, Step stop) throws Exception {
        note("kill n" + server);
        Path copy = newPath("killed");
        VirtualTime.pauseOthers(random.nextInt(8));
        network.isolate(server);
        try (var files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(data.relativize(file)));
            }
        }
        stop.run();
        DirectoryTree.delete(data);
        Files.move(copy, data);
        network.reconnect(server);
    }

    /** Registers something for {@link #finish}. After a violation the process ends instead. */
    public <T extends AutoCloseable> T closeAtEnd(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Closes everything, the latest first. */
    public void finish() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }
}
