package io.raftkv.raft.exercise.stage;

import static io.raftkv.raft.exercise.stage.PaperRule.ANSWER;
import static io.raftkv.raft.exercise.stage.PaperRule.APPLY;
import static io.raftkv.raft.exercise.stage.PaperRule.EXACTLY_ONCE;
import static io.raftkv.raft.exercise.stage.PaperRule.FRESH_READ;
import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.node.internal.Body;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a run. The committed log gives the order in which their requests must seem to happen, so each answer is
 * checked for linearizability when it is sent, without a search.
 */
final class Clients {
    // What a request has seen instead of a value. Values are positive.
    static final int UNKNOWN = -1;
    static final int NO_VALUE = 0;

    private static final int LONG_LIVED_CLIENTS = 3;
    private static final int SHOWN_REQUESTS = 6;
    private static final String MISSING = "error 20";

    /** A request. No two have the same {@code value}, so a value that is read names its writer. */
    static final class Request {
        final String client;
        final int serial;
        final String type;
        final int key;
        final int expected;
        final int value;

        /** The latest version of the key that any client had been told of when this was first sent. */
        int oldestVersion;

        /** For a committed write or cas: its result, and the version of the key after it. */
        @Nullable
        String result;

        int version;
        int copies;
        int answers;

        /** The first result that its client got, right or wrong, and the value that this shows the key to have had, or -1. */
        @Nullable
        String heard;

        int seenValue = UNKNOWN;
        boolean isRefused;

        /** Positions in the order of all that clients send and hear. */
        int sentAt;

        int heardAt = Integer.MAX_VALUE;

        /** How a person has typed it on the live page; otherwise empty. */
        String label = "";

        Request(String client, int serial, String type, int key, int expected, int value) {
            this.client = client;
            this.serial = serial;
            this.type = type;
            this.key = key;
            this.expected = expected;
            this.value = value;
        }

        Body body() {
            Body body = Body.of(type, "msg_id", serial, "key", key);
            return switch (type) {
                case "write" -> body.with("value", value);
                case "cas" -> body.with("from", expected).with("to", value);
                default -> body;
            };
        }

        /** Its entry in a log. A read must not look like a stored key. */
        String command() {
            return operands() + (type.equals("read") ? "?" : "");
        }

        private String operands() {
            if (!label.isEmpty()) {
                return label;
            }
            return switch (type) {
                case "write" -> "k" + key + "=" + value;
                case "cas" -> "k" + key + ":" + expected + "→" + value;
                default -> "k" + key;
            };
        }

        @Override
        public String toString() {
            return client + "'s " + type + " " + operands();
        }
    }

    /** One key according to the committed log. */
    private static final class Register {
        /** Each value that it has had; 0 stands for none. */
        final List<Integer> versions = new ArrayList<>(List.of(0));

        /** The latest version that a client has been told of. */
        int told;

        /** The requests that the log repeats since the last write. */
        final List<Request> repeated = new ArrayList<>();
    }

    private final LogRules logs;
    private final boolean haveSessions;
    private final Map<String, Request> requests = new LinkedHashMap<>();
    private final Map<String, Request> latest = new LinkedHashMap<>();
    private final Map<Integer, Register> registers = new HashMap<>();
    private int applied;
    private int events;

    /** Without {@code haveSessions}, each request comes from a new client. */
    Clients(LogRules logs, boolean haveSessions) {
        this.logs = logs;
        this.haveSessions = haveSessions;
    }

    Request latestOf(String client) {
        return requireNonNull(latest.get(client));
    }

    Request create(String type, int key) {
        applyCommitted();
        Optional<Request> idle = latest.values().stream()
                .filter(last -> haveSessions && latest.size() >= LONG_LIVED_CLIENTS && last.answers > 0)
                .findFirst();
        var request = new Request(
                idle.map(last -> last.client).orElse("c" + (latest.size() + 1)),
                idle.map(last -> last.serial + 1).orElse(1),
                type,
                key,
                Math.max(1, register(key).versions.getLast()),
                requests.size() + 1);
        request.sentAt = ++events;
        request.oldestVersion = register(key).told;
        return add(request);
    }

    /** Sends a request of another run anew. */
    Request repeat(Request other) {
        return add(new Request(other.client, other.serial, other.type, other.key, other.expected, other.value));
    }

    private Request add(Request request) {
        requests.put(Entry.id(request.client, request.serial), request);
        latest.remove(request.client);
        latest.put(request.client, request);
        return request;
    }

    /** The requests of the committed entries up to an index, in the order of their first copies, with their results. */
    List<Request> committedUpTo(int index) {
        applyCommitted();
        return logs.committed().upTo(index).entries().stream()
                .flatMap(entry -> in(entry).stream())
                .distinct()
                .toList();
    }

    /** All requests, the oldest first. */
    List<Request> all() {
        return List.copyOf(requests.values());
    }

    /** The latest request of each client. */
    List<Request> latest() {
        return List.copyOf(latest.values());
    }

    boolean has(String client) {
        return latest.containsKey(client);
    }

    List<Request> in(Entry entry) {
        return entry.requests().stream()
                .distinct()
                .flatMap(id -> Stream.ofNullable(requests.get(id)))
                .toList();
    }

    private Register register(int key) {
        return registers.computeIfAbsent(key, unknown -> new Register());
    }

    private void applyCommitted() {
        for (; applied < logs.committed().lastIndex(); applied++) {
            in(logs.committed().entries().get(applied)).forEach(this::apply);
        }
    }

    private void apply(Request request) {
        Register register = register(request.key);
        int value = register.versions.getLast();
        request.copies++;
        if (request.type.equals("read")) {
            return;
        } else if (request.copies > 1) {
            register.repeated.add(request);
            return;
        }
        boolean isWrite = request.type.equals("write");
        if (isWrite) {
            register.repeated.clear();
        }
        if (isWrite || value == request.expected) {
            register.versions.add(request.value);
            request.result = request.type + "_ok";
        } else {
            request.result = value == 0 ? MISSING : "error 22";
        }
        request.version = register.versions.size() - 1;
    }

    /** The latest requests and their results, for the page. */
    List<String> summary() {
        return requests.values().stream()
                .skip(Math.max(0, requests.size() - SHOWN_REQUESTS))
                .map(request -> request + " → "
                        + (request.heard == null ? "waiting" : request.heard.replace(MISSING, "no such key")))
                .toList();
    }

    /** Notes an answer without judging it, and returns it in words. */
    String heard(Server server, String client, Map<?, ?> body) {
        var answer = new Fields(server, "answered " + client, body);
        String result = inWords(answer);
        Request request = latestOf(client);
        request.isRefused |= result.equals("error 11");
        if (isResultOf(request, answer) && request.heard == null) {
            request.heard = result;
            request.heardAt = ++events;
            request.seenValue = switch (answer.text("type")) {
                case "read_ok" -> answer.number("value");
                case "error" -> result.equals(MISSING) ? NO_VALUE : UNKNOWN;
                default -> request.value;
            };
        }
        return client + " gets " + result;
    }

    void check(Server server, String client, Map<?, ?> body) {
        var answer = new Fields(server, "answered " + client, body);
        Request request = latestOf(client);
        if (isResultOf(request, answer)) {
            applyCommitted();
            int version = request.type.equals("read")
                    ? checkRead(server, request, inWords(answer))
                    : checkUpdate(server, request, inWords(answer));
            register(request.key).told = Math.max(register(request.key).told, version);
            request.answers++;
        }
    }

    private static String inWords(Fields answer) {
        String type = answer.text("type");
        return switch (type) {
            case "error" -> "error " + answer.number("code");
            case "read_ok" -> "the value " + answer.number("value");
            case "write_ok", "cas_ok" -> type;
            default -> throw answer.wrong("type", "read_ok, write_ok, cas_ok or error");
        };
    }

    private static boolean isResultOf(Request request, Fields answer) {
        return (!answer.text("type").equals("error") || inWords(answer).matches("error 2[02]"))
                && answer.number("in_reply_to") == request.serial;
    }

    private int checkUpdate(Server server, Request request, String result) {
        String how = "answered " + request + " with " + result;
        int index = 1
                + IntStream.range(0, server.log.lastIndex())
                        .filter(i -> in(server.log.entries().get(i)).contains(request))
                        .findFirst()
                        .orElse(-1);
        if (request.result == null && index == 0) {
            throw ANSWER.brokenBy(
                    server, "%s, but no entry of its saved log has that client and serial in its command", how);
        } else if (request.result == null || index <= server.log.commonWith(logs.committed())) {
            logs.commits(server, index, how);
            applyCommitted();
        }
        if (!result.equals(request.result)) {
            List<Request> repeated = register(request.key).repeated;
            if (request.copies > 1 || request.answers > 0) {
                throw EXACTLY_ONCE.brokenBy(
                        server, "%s, but that request was repeated, and its first result is %s", how, request.result);
            }
            throw (repeated.isEmpty() ? APPLY : EXACTLY_ONCE)
                    .brokenBy(
                            server,
                            "%s, but the committed log gives %s%s",
                            how,
                            request.result,
                            repeated.isEmpty()
                                    ? afterSnapshot(server)
                                    : " if the repetition of " + repeated.getLast() + " has no effect");
        }
        return request.version;
    }

    private int checkRead(Server server, Request request, String result) {
        Register register = register(request.key);
        List<String> versions = register.versions.stream().map(Clients::asRead).toList();
        int version = versions.indexOf(result);
        if (version >= request.oldestVersion) {
            return version;
        }
        String how = "answered " + request + " with " + result;
        Request writer = requests.values().stream()
                .filter(other -> other.key == request.key
                        && !other.type.equals("read")
                        && asRead(other.value).equals(result))
                .findAny()
                .orElse(null);
        if (writer != null && register.repeated.contains(writer)) {
            throw EXACTLY_ONCE.brokenBy(
                    server,
                    "%s instead of %s, so it has executed %s a second time%s",
                    how,
                    versions.getLast(),
                    writer,
                    afterSnapshot(server));
        } else if (writer != null && writer.result == null) {
            throw APPLY.brokenBy(server, "%s, so it has applied %s, which is not committed", how, writer);
        } else if (version >= 0 && request.copies == 0 && server.snapshotIndex == 0) {
            throw FRESH_READ.brokenBy(
                    server,
                    "%s, although a client knew of %s before that read began",
                    how,
                    versions.get(request.oldestVersion));
        }
        throw APPLY.brokenBy(
                server,
                "%s, but the committed log gives %s%s%s",
                how,
                versions.getLast(),
                afterSnapshot(server),
                result.equals(MISSING) && server.snapshotIndex > 0
                        ? "; remember that JSON turns integer keys into strings"
                        : "");
    }

    private static String afterSnapshot(Server server) {
        return (server.snapshotIndex == 0 ? "" : "; it has a snapshot up to index " + server.snapshotIndex)
                + (server.starts > 1 ? "; it has restarted" : "");
    }

    static String asRead(int value) {
        return value == 0 ? MISSING : "the value " + value;
    }
}
