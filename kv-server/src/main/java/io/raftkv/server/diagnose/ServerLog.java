package io.raftkv.server.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Judges the log of one server, line by line. Only the latest start counts, and only problems whose end has not been
 * logged. Lines may have the prefix of {@code journalctl} or of a container.
 */
final class ServerLog {

    /**
     * A known problem.
     *
     * @param phrases a pattern for a part of its messages
     * @param title what has happened to the server
     */
    private record Rule(Problem problem, Pattern phrases, String title, String remedy) {
        Rule(Problem problem, String phrases, String title, String remedy) {
            this(problem, Pattern.compile(phrases), title, remedy);
        }
    }

    /** @param peer the other member that the problem concerns, or empty */
    private record Topic(Rule rule, String peer) {}

    private record Line(@Nullable Instant time, String message) {}

    /** A prefix has no quotes, so text from a client that is quoted in a line cannot pose as a line. */
    private static final Pattern LOGGED =
            Pattern.compile("[^\"]*?(\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}Z) (INFO|WARN|ERROR|DEBUG) +\\w+ - (.*)");

    /** The last words of a server or its JVM. The start script reports its progress in the same form. */
    private static final Pattern REFUSAL = Pattern.compile("(?:[^\"]*? )??(?:kv-server: (?!kv-server: )"
            + "(?!preparing |building |built in |compiling |using a build )|(?=Terminating due to ))(.*)");

    private static final Pattern PEER = Pattern.compile(" peer=(\\w+)");
    private static final int MAX_LINE_CHARS = 2_000;

    /** A server checks its certificates and opens its replicas before it logs that it has started. */
    private static final Duration STARTING = Duration.ofMinutes(1);

    private static final Rule FAILED =
            new Rule(Problem.SERVER_FAILED, "", "refused to start or failed", "fix this, then start the server again");
    private static final Rule ERROR = new Rule(Problem.SERVER_ERROR, "", "logged an error", "read the lines around it");

    private static final Rule STALLED = new Rule(
            Problem.SLOW_DISK,
            "^disk is stalled",
            "has a disk that does not finish its fsync",
            "check that disk, and the programs that share it; if it stays so, replace the member");

    /**
     * The first rule that matches applies. The phrases are copies, because they must also fit the logs of earlier releases; a test
     * checks that each is still logged.
     */
    private static final List<Rule> RULES = List.of(
            new Rule(
                    Problem.SERVER_FAILED,
                    "^waiting to become a member",
                    "has no data and has not started",
                    "if its volume is only missing, mount it and restart the server"),
            new Rule(
                    Problem.WRONG_DIRECTORY,
                    "^data directory .* belongs to .*, not to ",
                    "was started with the data directory of another member",
                    "give each server its own directory back; do not delete or rebuild anything"),
            new Rule(
                    Problem.DATA_LOST,
                    "has already been running, but data directory|its directory raft is missing",
                    "has lost its data",
                    "check that its disk is mounted. If the data is gone, start it with --rebuild-from-peers"),
            new Rule(
                    Problem.DATA_LOST,
                    "^a member has lost entries that it had acknowledged",
                    "found a member with an older copy of its data",
                    "stop that member, and start it with --rebuild-from-peers"),
            new Rule(
                    Problem.WRITES_LOST,
                    "has committed entries that the leader lacks|cause=asked to delete entries from \\d+, but they are committed",
                    "has acknowledged writes that the leader lacks, so another member has lost data",
                    "do not rebuild this member before you have saved its data with 'kvutl recover --save'"),
            new Rule(
                    Problem.KEYSPACE_DEGRADED,
                    "^(a replica cannot run|giving up a damaged replica)(?!.*(No space left|OutOfMemoryError))",
                    "lost a replica of a keyspace",
                    "'kvctl keyspace list' shows whether it has been replaced"),
            new Rule(
                    Problem.DATA_DAMAGED,
                    "'A damaged member'|is damaged, so the server cannot tell",
                    "has damaged data",
                    "while a majority of the members runs, start it with --rebuild-from-peers"),
            new Rule(
                    Problem.OTHER_CLUSTER,
                    "belongs to cluster \\w+, not |is forming cluster ",
                    "met a server of another cluster",
                    "after a restore or recovery, stop the members of the former cluster, and move their data away. Otherwise"
                            + " check --data-dir, --initial-cluster and --initial-cluster-token of both servers"),
            new Rule(
                    Problem.OTHER_CLUSTER,
                    "comes from another bootstrap of cluster ",
                    "met a server of a second cluster with the same ids",
                    "first find out which side has the original data; see kv-server/docs/split-brain.md"),
            new Rule(
                    Problem.CERTIFICATE_INVALID,
                    "^the certificate .* is not valid before ",
                    "has a certificate that is not valid yet",
                    "check the clocks of that machine and of the one that signed the certificate"),
            new Rule(
                    Problem.CERTIFICATE_INVALID,
                    "^the certificate .* expired on ",
                    "has a certificate that is not valid",
                    "unless you have done so since, sign a new one and replace the files"),
            new Rule(
                    Problem.CERTIFICATE_EXPIRES,
                    "^the certificate .* expires on ",
                    "has a certificate that expires soon",
                    "unless you have done so since, sign a new one and replace the files"),
            new Rule(
                    Problem.TLS_FILES_UNUSABLE,
                    "^fix the TLS files before ",
                    "has TLS files that would fail at a restart",
                    "unless you have done so since, replace the file that the line names"),
            new Rule(
                    Problem.DISK_FULL,
                    "^refusing writes, except those that free space|No space left on device",
                    "has a full disk",
                    "enlarge the disk, or delete other files"),
            new Rule(
                    Problem.ALARM,
                    "^store has reached --quota-backend-bytes",
                    "raised the alarm NOSPACE",
                    "if 'kvctl alarm list' still shows it, compact, defragment and run 'kvctl alarm disarm'"),
            new Rule(
                    Problem.ALARM,
                    "^store has reached its quota",
                    "raised the alarm NOSPACE of a keyspace",
                    "'kvctl diagnose' says whether it is still active, and what to do"),
            new Rule(
                    Problem.SERVER_ERROR,
                    "^losing lines of the audit log",
                    "could not write its audit log",
                    "unless you have done so since, make its file writable, or free space for it"),
            new Rule(
                    Problem.DATA_DIFFERS,
                    "^the data of (a|another) member differs",
                    "found different data",
                    "start the member that differs with --rebuild-from-peers"),
            new Rule(
                    Problem.SERVER_FAILED,
                    "^node failed and no longer answers|^server stops because|^this member was removed|^server could not start",
                    "stopped",
                    "read the lines around it"),
            new Rule(
                    Problem.SERVER_FAILED,
                    "OutOfMemoryError",
                    "ran out of memory",
                    "give it more, for example with RAFTKV_JAVA_OPTS=-Xmx2g"),
            new Rule(
                    Problem.NO_LEADER,
                    "^lost the leader|^first start, waiting",
                    "has no leader",
                    "start the other members, and check that they can reach each other"),
            new Rule(
                    Problem.PEER_REFUSED,
                    "^peer refused the connection|^refused a connection",
                    "could not work with a peer",
                    "compare the configuration and the certificates of both servers"),
            new Rule(
                    Problem.MEMBER_DOWN,
                    "^cannot reach peer|^lost connection to peer",
                    "cannot reach a member",
                    "start that member, or check the network"),
            new Rule(Problem.CLOCK, "^clocks differ", "found a wrong clock", "synchronize the clocks with NTP"),
            STALLED,
            new Rule(
                    Problem.SLOW_DISK,
                    "^disk is slow",
                    "had a slow disk",
                    "if this happens often, give it an SSD that no other program keeps busy"),
            new Rule(
                    Problem.OVERLOAD,
                    "^refus(ed|ing) .*too many",
                    "refused clients because of its limits",
                    "slow down the busiest clients, or raise the limit"));

    private final String name;
    private final Map<Topic, Line> open = new LinkedHashMap<>();
    private boolean isRecognized;

    /** @param name how findings call the log */
    ServerLog(String name) {
        this.name = name;
    }

    void read(String text) {
        var line = text.substring(0, Math.min(text.length(), MAX_LINE_CHARS));
        var logged = LOGGED.matcher(line);
        var refusal = REFUSAL.matcher(line);
        if (logged.matches()) {
            isRecognized = true;
            var entry = new Line(time(logged.group(1)), logged.group(3));
            switch (logged.group(2)) {
                case "ERROR" -> begin(entry, ERROR);
                case "WARN" -> begin(entry, null);
                default -> inform(entry);
            }
        } else if (refusal.matches()) {
            isRecognized = true;
            // Only the reason of the latest refusal is current.
            open.entrySet().removeIf(earlier -> earlier.getValue().time() == null);
            begin(new Line(null, refusal.group(1)), FAILED);
        }
    }

    private static @Nullable Instant time(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    private void begin(Line line, @Nullable Rule otherwise) {
        // The report of a slow request quotes the client's keys.
        var rule = RULES.stream()
                .filter(known -> !line.message().startsWith("slow request"))
                .filter(known -> known.phrases().matcher(line.message()).find())
                .findFirst()
                .orElse(otherwise);
        if (rule != null) {
            open.put(new Topic(rule, peer(line)), line);
        }
    }

    private void inform(Line line) {
        var message = line.message();
        if (message.startsWith("server started ")) {
            open.entrySet().removeIf(earlier -> !isOfStart(earlier.getKey(), earlier.getValue(), line));
        } else if (message.startsWith("disk has room again")) {
            end(Problem.DISK_FULL);
        } else if (message.startsWith("disk has caught up")) {
            open.keySet().removeIf(topic -> topic.rule().equals(STALLED));
        } else if (message.startsWith("found the leader")
                || message.toLowerCase(Locale.ROOT).startsWith("now leader")) {
            end(Problem.NO_LEADER);
        } else if (message.startsWith("lost the leader") || message.startsWith("first start, waiting")) {
            begin(line, null);
        } else if (message.startsWith("connected to peer") || message.startsWith("peer removed")) {
            open.keySet()
                    .removeIf(topic -> !topic.peer().isEmpty() && topic.peer().equals(peer(line)));
        } else if (message.equals("stopped")) {
            // When a whole cluster is stopped, the last servers lose the first ones.
            end(Problem.NO_LEADER);
            end(Problem.MEMBER_DOWN);
        }
    }

    /** Whether a problem was logged by the process that has now started, and is not ended by that. */
    private static boolean isOfStart(Topic topic, Line line, Line started) {
        return line.time() != null
                && started.time() != null
                && line.time().plus(STARTING).isAfter(started.time())
                && (topic.rule().problem().name().startsWith("CERTIFICATE")
                        || topic.rule().problem() == Problem.KEYSPACE_DEGRADED);
    }

    private void end(Problem problem) {
        open.keySet().removeIf(topic -> topic.rule().problem() == problem);
    }

    private static String peer(Line line) {
        var peer = PEER.matcher(line.message());
        return peer.find() ? peer.group(1) : "";
    }

    List<Finding> findings() {
        if (!isRecognized) {
            return List.of(new Finding(
                    Problem.NO_ANSWER,
                    name + " contains no line of a server",
                    "pass what the server has written to standard error, such as the output of 'journalctl -u"
                            + " raft-kv'"));
        }
        return open.entrySet().stream()
                .map(each -> finding(each.getKey().rule(), each.getValue()))
                .toList();
    }

    private Finding finding(Rule rule, Line line) {
        var when = line.time() == null ? "" : " (" + line.time() + ")";
        return new Finding(
                rule.problem(),
                "the server of " + name + " " + rule.title() + when + ": " + line.message(),
                rule.remedy());
    }
}
