package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The innermost operation of a request whose answer is wrong.
 *
 * @param path its place, such as {@code 2.1} for the first operation within the second of a transaction; empty for the whole request
 */
public record WrongOperation(String path, EtcdMessage request) {

    private static final String SUCCEEDED = "succeeded";

    /** Explains the difference between the answer to a call and the right one, which {@code store} gives. */
    public static Contradiction explain(
            EtcdCall call, Difference difference, Map<String, Object> right, PossibleStore store, long revision) {
        var wrong = new WrongOperation("", call.request()).innermost(call.answer(), right);
        boolean isOfComparison = difference.field().equals(SUCCEEDED);
        List<EtcdMessage> suspects = isOfComparison ? wrong.decisiveComparisons(store.store()) : List.of(wrong.request);
        var text = new StringBuilder(call + " " + difference.text() + " at revision " + revision);
        if (!wrong.path.isEmpty()) {
            text.append(", in operation ").append(wrong.path);
        }
        if (isOfComparison) {
            suspects.forEach(compare -> text.append("; ").append(describe(compare, store.store())));
        }
        String key = difference.key() != null ? difference.key() : onlyKey(suspects);
        EtcdCall change = store.lastChangeOf(key);
        if (change != null) {
            text.append("; the last change of ").append(key).append(" was ").append(change);
        }
        return new Contradiction(difference.field(), text.toString(), call, right, change);
    }

    private WrongOperation innermost(Map<?, ?> answer, Map<?, ?> right) {
        var expected = new EtcdMessage(right);
        List<EtcdMessage> responses = expected.messages("responses");
        if (Objects.equals(answer.get(SUCCEEDED), right.get(SUCCEEDED))
                && answer.get("responses") instanceof List<?> shown
                && shown.size() == responses.size()) {
            List<EtcdMessage> operations = request.messages(expected.isSet(SUCCEEDED) ? "success" : "failure");
            for (int i = 0; i < shown.size(); i++) {
                var due = responses.get(i).only();
                if (shown.get(i) instanceof Map<?, ?> response
                        && response.get(due.getKey()) instanceof Map<?, ?> inner
                        && Difference.between(inner, due.getValue().fields()) != null) {
                    return new WrongOperation(
                                    (path.isEmpty() ? "" : path + ".") + (i + 1),
                                    operations.get(i).only().getValue())
                            .innermost(inner, due.getValue().fields());
                }
            }
        }
        return this;
    }

    /** The first comparison that is false. If all are true, the store may have misjudged any of them. */
    private List<EtcdMessage> decisiveComparisons(EtcdStore store) {
        List<EtcdMessage> all = request.messages("compare");
        return all.stream()
                .filter(compare -> !holds(compare, store))
                .findFirst()
                .map(List::of)
                .orElse(all);
    }

    private static boolean holds(EtcdMessage compare, EtcdStore store) {
        var alone = new EtcdMessage(Map.of("compare", List.of(compare.fields())));
        return store.execute("Txn", alone).answer().containsKey(SUCCEEDED);
    }

    private static String describe(EtcdMessage compare, EtcdStore store) {
        var pairs = store.pairs().values().stream()
                .filter(pair -> compare.covers(pair.key()))
                .map(pair -> pair.plain(true))
                .toList();
        return "the comparison " + compare.fields() + " is " + holds(compare, store) + " for "
                + (pairs.isEmpty() ? "a missing key" : pairs);
    }

    /** Empty unless the requests concern exactly one key, because a guess would mislead. */
    private static String onlyKey(List<EtcdMessage> requests) {
        var keys = requests.stream()
                .map(one -> one.text("rangeEnd").isEmpty() ? one.text("key") : "")
                .distinct()
                .toList();
        return keys.size() == 1 ? keys.getFirst() : "";
    }
}
