package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Records what concurrent clients see of a store with many versions. A request takes effect at some time between its
 * invocation and its answer. After a timeout, it may do so much later, or never. The store uses all the freedom that its
 * consistency model gives it to read old snapshots.
 */
final class SimulatedStore {

    /**
     * The work of the clients.
     *
     * @param keys how many are in use at a time
     * @param writesPerKey after which a key is replaced by a new one
     * @param troubleOneIn how rarely a request times out, and how rarely one is refused
     */
    record Load(int requests, int clients, int keys, int writesPerKey, int troubleOneIn) {}

    private record Step(String key, @Nullable Long written) {}

    private record Version(int commit, List<Long> values) {}

    private static final class Request {
        final int process;
        final List<Step> steps;
        EventType outcome = EventType.INVOKE;
        List<List<Long>> results = List.of();

        Request(int process, List<Step> steps) {
            this.process = process;
            this.steps = steps;
        }
    }

    private static final int MAX_LAG = 30;

    private final Random random;
    private final ConsistencyModel model;
    private final boolean isOfRegisters;
    private final Load load;
    private final boolean makesMistakes;
    private final Recorder recorder = new Recorder();
    private final Map<String, List<Version>> versions = new HashMap<>();
    private final Map<String, List<Long>> sent = new HashMap<>();
    private final Map<Integer, Integer> lastSnapshots = new HashMap<>();
    private final int[] writesOfSlot;
    private int commits;
    private long lastValue;

    private SimulatedStore(
            Random random, ConsistencyModel model, boolean isOfRegisters, Load load, boolean makesMistakes) {
        this.random = random;
        this.model = model;
        this.isOfRegisters = isOfRegisters;
        this.load = load;
        this.makesMistakes = makesMistakes;
        this.writesOfSlot = new int[load.keys()];
    }

    /** A history that keeps the model. It has single reads and writes if that is sequential, and else transactions. */
    static History correct(Random random, ConsistencyModel model, boolean isOfRegisters, Load load) {
        return new SimulatedStore(random, model, isOfRegisters, load, false).run();
    }

    /** A few transactions of a store that reads any snapshot, ignores conflicts, garbles reads and denies commits. */
    static History faulty(Random random, boolean isOfRegisters) {
        var load = new Load(2 + random.nextInt(5), 2 + random.nextInt(3), 1 + random.nextInt(3), 100, 8);
        return new SimulatedStore(random, ConsistencyModel.SERIALIZABLE, isOfRegisters, load, true).run();
    }

    private History run() {
        var underWay = new HashMap<Integer, Request>();
        var late = new ArrayList<Request>();
        int begun = 0;
        while (begun < load.requests() || !underWay.isEmpty()) {
            if (!late.isEmpty() && happens(makesMistakes ? 3 : 200)) {
                execute(late.remove(random.nextInt(late.size())));
            }
            int process = random.nextInt(load.clients());
            Request request = underWay.get(process);
            if (request == null) {
                if (begun < load.requests()) {
                    begun++;
                    request = new Request(process, steps());
                    underWay.put(process, request);
                    record(request, EventType.INVOKE);
                }
            } else if (happens(2 * load.troubleOneIn())) {
                record(request, EventType.INFO);
                underWay.remove(process);
                if (request.outcome == EventType.INVOKE && random.nextBoolean()) {
                    late.add(request);
                }
            } else if (request.outcome == EventType.INVOKE) {
                request.outcome = !happens(load.troubleOneIn()) && execute(request) ? EventType.OK : EventType.FAIL;
            } else {
                record(request, errs(30) ? EventType.FAIL : request.outcome);
                underWay.remove(process);
            }
        }
        return recorder.history();
    }

    private List<Step> steps() {
        var steps = new ArrayList<Step>();
        for (int i = model == ConsistencyModel.SEQUENTIAL ? 1 : 1 + random.nextInt(4); i > 0; i--) {
            int slot = random.nextInt(load.keys());
            String key = "k" + (writesOfSlot[slot] / load.writesPerKey() * load.keys() + slot);
            if (random.nextBoolean()) {
                writesOfSlot[slot]++;
                sent.computeIfAbsent(key, none -> new ArrayList<>()).add(++lastValue);
                steps.add(new Step(key, lastValue));
            } else {
                steps.add(new Step(key, null));
            }
        }
        return steps;
    }

    /** Returns false if the request is aborted. */
    private boolean execute(Request request) {
        int snapshot = snapshot(request);
        var written = new HashMap<String, List<Long>>();
        var results = new ArrayList<List<Long>>();
        for (Step step : request.steps) {
            List<Long> values =
                    written.getOrDefault(step.key(), at(step.key(), errs(8) ? random.nextInt(commits + 1) : snapshot));
            if (step.written() != null) {
                List<Long> latest = at(step.key(), commits);
                if (!makesMistakes && !latest.equals(at(step.key(), snapshot))) {
                    return false;
                }
                values = new ArrayList<>(isOfRegisters ? List.of() : written.getOrDefault(step.key(), latest));
                values.add(step.written());
                written.put(step.key(), values);
            }
            results.add(errs(8) ? garbled(step.key(), values) : values);
        }
        commits++;
        written.forEach((key, values) ->
                versions.computeIfAbsent(key, none -> new ArrayList<>()).add(new Version(commits, values)));
        lastSnapshots.put(request.process, written.isEmpty() ? snapshot : commits);
        request.results = results;
        return true;
    }

    private int snapshot(Request request) {
        int old = Math.max(0, commits - random.nextInt(makesMistakes ? 3 : MAX_LAG));
        if (makesMistakes || model == ConsistencyModel.SNAPSHOT_ISOLATION) {
            return random.nextBoolean() ? old : commits;
        } else if (model == ConsistencyModel.STRICT_SERIALIZABLE
                || request.steps.stream().anyMatch(step -> step.written() != null)) {
            return commits;
        }
        return model == ConsistencyModel.SEQUENTIAL
                ? Math.max(old, lastSnapshots.getOrDefault(request.process, 0))
                : old;
    }

    private List<Long> at(String key, int snapshot) {
        return versions.getOrDefault(key, List.of()).reversed().stream()
                .filter(version -> version.commit() <= snapshot)
                .map(Version::values)
                .findFirst()
                .orElse(List.of());
    }

    private List<Long> garbled(String key, List<Long> values) {
        var garbled = new ArrayList<>(values);
        List<Long> any = sent.getOrDefault(key, List.of(0L));
        switch (random.nextInt(4)) {
            case 0 -> Collections.shuffle(garbled, random);
            case 1 -> garbled.removeIf(value -> random.nextBoolean());
            default -> garbled.add(any.get(random.nextInt(any.size())));
        }
        return garbled;
    }

    private void record(Request request, EventType type) {
        var steps = new ArrayList<List<?>>();
        for (Step step : request.steps) {
            List<Long> read = type == EventType.OK ? request.results.get(steps.size()) : List.of();
            steps.add(
                    step.written() != null
                            ? List.of(isOfRegisters ? "w" : "append", step.key(), step.written())
                            : Arrays.asList(
                                    "r", step.key(), read.isEmpty() ? null : isOfRegisters ? read.getLast() : read));
        }
        if (model == ConsistencyModel.SEQUENTIAL) {
            Step only = request.steps.getFirst();
            String function = only.written() == null ? "read" : "write";
            recorder.event(
                    request.process,
                    type,
                    function,
                    only.key(),
                    steps.getFirst().getLast());
        } else {
            recorder.event(request.process, type, "txn", steps);
        }
    }

    private boolean errs(int oneIn) {
        return makesMistakes && happens(oneIn);
    }

    private boolean happens(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }
}
