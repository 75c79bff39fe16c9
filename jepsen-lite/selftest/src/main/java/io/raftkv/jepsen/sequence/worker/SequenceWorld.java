package io.raftkv.jepsen.sequence.worker;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.sequence.worker.WorkerMessage.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A sequence as a run. It injects its own faults and checks each step itself, so this class only records what the worker says. */
final class SequenceWorld implements World, RunTrace {

    private static final String CHECK = "sequence";
    private static final int NOTES_SHOWN = 12;
    private static final int LONGEST_NOTE = 200;
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

    /** No fault explains these exceptions, even if a server catches them. */
    private static final Pattern LOGGED_BUG = Pattern.compile(
            "java\\.\\w+\\.(NullPointer|\\w*IndexOutOfBounds|ClassCast|ConcurrentModification|Assertion).*(\\R\\tat .*){1,5}");

    private final Plan plan;
    private final Worker worker;
    private final Consumer<String> progress;
    private final List<Event> events = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private WorkerMessage last = new WorkerMessage(MessageType.NOTE, 0, "");
    private long nanos;
    private long reported = System.nanoTime();
    private String log = "";

    SequenceWorld(Plan plan, Worker worker, Consumer<String> progress) {
        this.plan = plan;
        this.worker = worker;
        this.progress = progress;
    }

    @Override
    public String name() {
        return CHECK;
    }

    @Override
    public Plan plan() {
        return plan;
    }

    @Override
    public boolean needsConfirmation() {
        return true;
    }

    @Override
    public boolean canBeShrunk() {
        return false;
    }

    @Override
    public void runClientsAndFaults() {
        worker.begin(plan.spec().sequence(), plan.spec().seed());
        do {
            last = worker.next();
        } while (record(last));
        log = worker.log();
        if (last.type() == MessageType.IMPOSSIBLE || log.contains("No space left on device")) {
            throw new HarnessException(
                    last.type() == MessageType.IMPOSSIBLE
                            ? last.text()
                            : "the disk with the temporary directory is full");
        }
    }

    /** Returns false if the message ends the sequence. */
    private boolean record(WorkerMessage message) {
        nanos = Math.max(nanos, message.nanos());
        String text = message.text().substring(0, Math.min(message.text().length(), LONGEST_NOTE));
        switch (message.type()) {
            case BEGUN -> {
                steps.add(text);
                events.add(new Event(nanos, 0, EventType.INVOKE, text, null, null, null));
                if (System.nanoTime() - reported > BETWEEN_LINES.toNanos()) {
                    reported = System.nanoTime();
                    progress.accept(place());
                }
            }
            case ENDED -> events.add(new Event(nanos, 0, EventType.OK, text, null, null, null));
            case NOTE -> notes.add(String.format(Locale.ROOT, "%n  %7.2f s  %s", nanos / 1e9, text));
            default -> {
                return false;
            }
        }
        return true;
    }

    private String place() {
        return steps.isEmpty() ? "before the first step" : "step " + steps.size() + " (" + steps.getLast() + ")";
    }

    private Verdict failure() {
        return new Verdict.Invalid(plan.spec().sequence() + ", " + place() + ": " + last.text()
                + "\nthe last steps: " + String.join(", ", tail(steps))
                + (notes.isEmpty() ? "" : "\nthe last actions:" + String.join("", tail(notes))));
    }

    private static List<String> tail(List<String> all) {
        return all.subList(Math.max(0, all.size() - NOTES_SHOWN), all.size());
    }

    @Override
    public void heal() {}

    /** A search confirms this finding with a second run, because TCP's timers are real, and the kernel may kill a process. */
    @Override
    public void checkRecovery(List<Finding> findings) {
        boolean isLate = last.type() == MessageType.LATE || last.type() == MessageType.EXITED;
        findings.add(new Finding("recovery", isLate ? failure() : new Verdict.Valid("no wait has timed out")));
    }

    @Override
    public void judge(Verdict tested, List<Finding> findings) {
        if (last.type() == MessageType.WRONG) {
            findings.add(new Finding(CHECK, failure()));
        } else if (last.type() == MessageType.PASSED) {
            findings.add(new Finding(CHECK, new Verdict.Valid(steps.size() + " steps had the expected results")));
        }
        var bug = LOGGED_BUG.matcher(log);
        if (bug.find()) {
            findings.add(new Finding(Finding.SERVERS, new Verdict.Invalid("the log has " + bug.group())));
        }
    }

    @Override
    public void tearDown(List<Finding> findings) {
        if (last.type() != MessageType.PASSED) {
            worker.kill();
        }
    }

    @Override
    public History history() {
        return new History(events);
    }

    @Override
    public boolean hasStruck(String nemesis) {
        return false;
    }

    @Override
    public long idleClients() {
        return 0;
    }

    @Override
    public List<MessageRow> rows(long from, long to) {
        return List.of();
    }

    @Override
    public Map<String, String> logs() {
        return Map.of("servers", log);
    }
}
