package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request of etcd's API in a history.
 *
 * @param request the message
 * @param answer without the revision; empty if there was none
 * @param revision of the store when it answered; 0 without an answer, or if the request was refused
 */
public record EtcdCall(Operation operation, EtcdMessage request, Map<?, ?> answer, long revision) {

    private static final String REVISION = "revision";

    /** Requests that read or write keys, and whose answers name the revision at which they did. */
    private static final Set<String> PLACED = Set.of("Range", "Put", "DeleteRange", "Txn");

    private static final Set<String> FUNCTIONS = Set.of(
            "Range",
            "Put",
            "DeleteRange",
            "Txn",
            "Compact",
            "Watch",
            "LeaseGrant",
            "LeaseRevoke",
            "LeaseKeepAlive",
            "LeaseTimeToLive",
            "LeaseLeases",
            "Alarm",
            "HashKV");

    /** A request, or an operation of a transaction. */
    record Part(String function, EtcdMessage request) {

        static Part of(EtcdMessage operation) {
            var only = operation.only();
            return new Part(only.getKey().substring("request".length()), only.getValue());
        }

        boolean is(String other) {
            return function.equals(other);
        }

        /** The operations of all branches, also of nested transactions. Any other request is its only part. */
        List<Part> parts() {
            var all = new ArrayList<Part>();
            collect(null, all);
            return all;
        }

        /** Collects the operations that an answer shows as executed or, without an answer, all of them. */
        private void collect(@Nullable EtcdMessage answer, List<Part> all) {
            if (!is("Txn")) {
                all.add(this);
            } else if (answer == null) {
                request.messages("success").forEach(operation -> of(operation).collect(null, all));
                request.messages("failure").forEach(operation -> of(operation).collect(null, all));
            } else {
                var operations = request.messages(answer.isSet("succeeded") ? "success" : "failure");
                var responses = answer.messages("responses");
                for (int i = 0; i < Math.min(operations.size(), responses.size()); i++) {
                    of(operations.get(i)).collect(responses.get(i).only().getValue(), all);
                }
            }
        }
    }

    /** The requests of a history in the order of their beginnings. Failed ones are included if they have a reason. */
    public static List<EtcdCall> allIn(List<Operation> operations) throws UnsuitableEventException {
        var calls = new ArrayList<EtcdCall>();
        for (Operation operation : operations) {
            if (operation.outcome() != EventType.FAIL) {
                calls.add(of(operation));
            } else if (FUNCTIONS.contains(operation.invocation().function())
                    && operation.invocation().value() instanceof Map<?, ?> request
                    && Stream.of("etcdserver: ", "raft-kv: ").anyMatch(errorOf(operation)::startsWith)) {
                calls.add(new EtcdCall(operation, new EtcdMessage(request), Map.of(), 0));
            }
        }
        return calls;
    }

    private static String errorOf(Operation operation) {
        Event completion = operation.completion();
        return completion == null ? "" : Objects.requireNonNullElse(completion.error(), "");
    }

    /** Whether operations have the names of etcd's requests. */
    public static boolean areIn(List<Operation> operations) {
        return operations.stream()
                .anyMatch(operation -> FUNCTIONS.contains(operation.invocation().function()));
    }

    private static EtcdCall of(Operation operation) throws UnsuitableEventException {
        var arguments = new Arguments(operation);
        if (!FUNCTIONS.contains(arguments.function())) {
            throw arguments.wrongFunction(
                    String.join(", ", FUNCTIONS.stream().sorted().toList()));
        }
        var call = of(arguments);
        try {
            call.requireMeaning();
        } catch (IllegalArgumentException malformed) {
            throw new UnsuitableEventException(operation.invokedAt(), "expected " + malformed.getMessage());
        }
        return call;
    }

    private static EtcdCall of(Arguments arguments) throws UnsuitableEventException {
        var request = new EtcdMessage(arguments.map());
        if (!arguments.isAnswered()) {
            return new EtcdCall(arguments.operation(), request, Map.of(), 0);
        }
        var answer = new HashMap<Object, Object>(arguments.answeredMap());
        if (answer.containsKey(EtcdStore.REFUSED) && !(answer.get(EtcdStore.REFUSED) instanceof String)) {
            throw arguments.wrongAnswer("the store's reason as a text in the field " + EtcdStore.REFUSED);
        }
        Object revision = answer.remove(REVISION);
        if (revision instanceof Long number) {
            return new EtcdCall(arguments.operation(), request, answer, number);
        }
        if (answer.containsKey(EtcdStore.REFUSED)) {
            return new EtcdCall(arguments.operation(), request, answer, 0);
        }
        throw arguments.wrongAnswer("a map with the store's revision");
    }

    /** Throws an {@link IllegalArgumentException} if a field has no meaning, so that no later method does. */
    private void requireMeaning() {
        if (PLACED.contains(function()) || is("LeaseRevoke")) {
            EtcdStore.requireMeaning(function(), request);
        }
        request.number(REVISION);
        hasWritten();
    }

    public String function() {
        return operation.invocation().function();
    }

    boolean is(String other) {
        return function().equals(other);
    }

    EtcdMessage response() {
        return new EtcdMessage(answer);
    }

    /** Whether the request certainly had no effect, for a reason that is not part of an answer. */
    boolean hasFailed() {
        return operation.outcome() == EventType.FAIL;
    }

    /** Why the request has failed or has no answer; empty if the history does not say. */
    String error() {
        return errorOf(operation);
    }

    boolean isInSession() {
        return request.fields().containsKey("session");
    }

    /** The same answer, as if it were that of an earlier attempt. */
    EtcdCall begunWith(EtcdCall earlier) {
        var whole = new Operation(earlier.operation.invocation(), earlier.begin(), operation.completion(), end());
        return new EtcdCall(whole, request, answer, revision);
    }

    /** See {@link Part#parts}. */
    List<Part> parts() {
        return new Part(function(), request).parts();
    }

    /** The parts that were executed if this is the answer. */
    List<Part> executed(Map<?, ?> given) {
        var executed = new ArrayList<Part>();
        new Part(function(), request).collect(new EtcdMessage(given), executed);
        return executed;
    }

    public boolean isAnswered() {
        return operation.outcome() == EventType.OK;
    }

    /** Whether the answer names the revision at which the request was executed. */
    public boolean hasPlace() {
        // To requests for leases, an etcd answers with the revision of a later moment.
        return isAnswered() && PLACED.contains(function());
    }

    boolean isRefused() {
        return answer.containsKey(EtcdStore.REFUSED);
    }

    /** Whether the request can have written something, as far as the request and its answer tell. */
    public boolean mayWrite() {
        return switch (function()) {
            case "Put", "DeleteRange", "LeaseRevoke" -> true;
            case "Txn" -> writes(request);
            default -> false;
        };
    }

    /** Whether the answer proves that the request has written something. */
    public boolean hasWritten() {
        return isAnswered() && EtcdStore.hasWritten(function(), response());
    }

    private static boolean writes(EtcdMessage transaction) {
        return operations(transaction).anyMatch(operation -> !operation.getKey().equals("requestRange"));
    }

    private static Stream<Map.Entry<String, EtcdMessage>> operations(EtcdMessage transaction) {
        return Stream.of("success", "failure")
                .flatMap(branch -> transaction.messages(branch).stream())
                .map(EtcdMessage::only);
    }

    /** Whether the answer may be that of a member that lags behind. */
    boolean isSerializable() {
        return isSerializable(function(), request);
    }

    private static boolean isSerializable(String function, EtcdMessage request) {
        return switch (function) {
            case "Range", "requestRange" -> request.isSet("serializable");
            case "Txn", "requestTxn" ->
                operations(request).allMatch(operation -> isSerializable(operation.getKey(), operation.getValue()));
            default -> false;
        };
    }

    /** The old revision that a range asks for; 0 for the current one. */
    long askedRevision() {
        return function().equals("Range") ? request.number(REVISION) : 0;
    }

    /** The place of the request in the history. */
    public long begin() {
        return operation.invokedAt();
    }

    /** The place of the answer in the history. */
    public long end() {
        return operation.completedAt();
    }

    public EtcdStore.Result executeOn(EtcdStore store) {
        return store.execute(function(), request);
    }

    /** Who asked for what, such as {@code Put of process 3}. */
    @Override
    public String toString() {
        return function() + " of process " + operation.invocation().process();
    }
}
