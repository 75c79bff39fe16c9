package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Answered;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore.Pair;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks the answers of etcd's Election service against the keys of the election, its line. The leader is the client
 * whose key was created first.
 *
 * <p>The key of an event names the election. Each argument has {@code since}, a revision that the store had reached before
 * the operation began. Each answer has {@code lines}, the Range responses for the line by revision, and {@code now}, the
 * revision of a read after the request. A line that is missing, for example after a compaction, proves nothing.
 *
 * <p>As in etcd, a campaign may succeed although its lease has ended meanwhile, and observers may skip changes.
 */
public final class ElectionChecker implements Checker {

    /** The refusal of a proclamation. */
    public static final String NOT_LEADER = "election: not leader";

    /** The answer to the question who leads if the line is empty. */
    public static final String NO_LEADER = "election: no leader";

    private static final Comparator<Pair> IN_TIME =
            Comparator.comparingLong(Pair::createRevision).thenComparingLong(Pair::modRevision);

    @Override
    public String name() {
        return "election";
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        int judged = 0;
        var campaignValues = new HashMap<String, String>();
        for (Answered answered : Answered.in(history)) {
            Operation operation = answered.operation();
            var arguments = new Arguments(operation);
            if (HandoverChecker.FUNCTIONS.contains(arguments.function())) {
                continue;
            }
            var call = new Judgement(
                    answered.key(), new EtcdMessage(arguments.map()), new EtcdMessage(arguments.answeredMap()));
            try {
                switch (arguments.function()) {
                    case "campaign" -> call.campaign(campaignValues);
                    case "proclaim" -> call.proclaim(campaignValues);
                    case "resign", "revoke" -> call.leave();
                    case "leader" -> call.leader();
                    case "observe" -> call.observe();
                    default -> throw arguments.wrongFunction("campaign, proclaim, resign, revoke, leader, observe");
                }
            } catch (WrongAnswerException wrong) {
                return Violations.violation(
                        arguments.function(),
                        "in the election " + answered.key() + ", " + wrong.getMessage(),
                        operation);
            }
            judged++;
        }
        Verdict handovers = new HandoverChecker().check(history);
        if (!(handovers instanceof Verdict.Valid)) {
            return handovers;
        }
        return judged == 0
                ? new Verdict.Unknown("no request about an election was answered")
                : new Verdict.Valid(
                        judged + " answers agree with the keys of their elections; " + handovers.explanation());
    }

    private static final class WrongAnswerException extends Exception {
        private static final long serialVersionUID = 1;

        WrongAnswerException(String message) {
            super(message);
        }
    }

    /** The rules for one operation. */
    private record Judgement(String name, EtcdMessage request, EtcdMessage answer) {

        /** Notes the value of the winner's key in {@code campaignValues}. */
        void campaign(Map<String, String> campaignValues) throws WrongAnswerException {
            if (answer.isSet("gaveUp")) {
                require(
                        answer.number("leasedAt") == 0,
                        "a candidate was told that its lease has ended, but the lease exists");
                return;
            }
            EtcdMessage leader = answer.message("leader");
            long lease = leader.number("lease");
            long rev = leader.number("rev");
            String key = name + "/" + Long.toHexString(lease);
            campaignValues.put(key, request.text("value"));
            require(
                    leader.text("name").equals(name)
                            && leader.text("key").equals(key)
                            && lease != 0
                            && (answer.number("lease") == 0 || answer.number("lease") == lease)
                            && rev > 0
                            && rev <= revision(),
                    "a campaign answers " + leader.fields() + ", which does not fit its name, lease and revision");
            require(
                    !lacks(rev, isPlaceOf(leader)),
                    "a campaign answers " + rev + ", but that revision did not create " + key);
            forbid(now(), pair -> pair.createRevision() < rev, "a client has won while another is ahead of it");
            forbid(
                    since(),
                    pair -> pair.key().equals(key) && pair.createRevision() != rev,
                    "a leader that campaigns again has lost its place");
            forbid(
                    now(),
                    pair -> pair.key().equals(key) && !(pair.createRevision() == rev && isAsAsked(pair, lease)),
                    "the key of the winner does not have the place, value and lease of its campaign");
        }

        void proclaim(Map<String, String> campaignValues) throws WrongAnswerException {
            EtcdMessage leader = request.message("leader");
            if (answer.text("refused").isEmpty()) {
                require(revision() > since(), "a proclamation answers a revision that existed before");
                require(
                        !lacks(revision(), isPlaceOf(leader)),
                        "a proclamation has succeeded although its client does not lead at revision " + revision());
                forbid(
                        revision(),
                        isPlaceOf(leader)
                                .and(pair ->
                                        pair.modRevision() != revision() || !isAsAsked(pair, leader.number("lease"))),
                        "the leader's key does not have the value, lease and revision of its proclamation");
            } else {
                forbid(now(), isPlaceOf(leader), "a leader was told that it does not lead");
                // If a leader campaigns again, etcd writes the new value after the revision that it answers.
                forbid(
                        now(),
                        pair -> pair.key().equals(leader.text("key"))
                                && pair.modRevision() > since()
                                && !pair.value().equals(campaignValues.get(pair.key())),
                        "a refused proclamation has written the key");
            }
            requireKept(pair -> true);
        }

        void leave() throws WrongAnswerException {
            var place = isPlaceOf(request.message("leader"));
            require(revision() >= since(), "an answer has revision " + revision() + " after revision " + since());
            forbid(revision(), place, "a leader is still in the line after it has left");
            forbid(now(), place, "a leader is still in the line after it has left");
            requireKept(place.negate());
        }

        /** As long as its lease exists, the key of a client stays unless the client resigns from that very place. */
        private void requireKept(Predicate<Pair> mustStay) throws WrongAnswerException {
            String key = request.message("leader").text("key");
            long leasedAt = answer.number("leasedAt");
            forbid(
                    since(),
                    mustStay.and(pair -> pair.key().equals(key) && lacks(leasedAt, isPlaceOf(pair))),
                    "the request has removed a place that it must keep");
        }

        void leader() throws WrongAnswerException {
            if (!answer.text("refused").isEmpty()) {
                List<Pair> afterwards = line(now()).orElse(List.of());
                forbid(
                        since(),
                        pair -> afterwards.stream().anyMatch(isPlaceOf(pair)),
                        "nobody is said to lead, but a client was in the line all the time");
                return;
            }
            Pair said = pair(answer.message("kv"));
            require(
                    revision() >= since(),
                    "the leader is that of revision " + revision() + " after revision " + since());
            require(!lacks(revision(), said::equals), said + " is said to lead, but is not in revision " + revision());
            requireFirst(said, revision());
        }

        void observe() throws WrongAnswerException {
            Pair before = null;
            for (EtcdMessage report : answer.messages("reports")) {
                Pair said = pair(report.message("kv"));
                long written = said.modRevision();
                require(
                        written > 0 && written <= report.number("revision") && !lacks(written, said::equals),
                        "an observer was told of " + said + ", which was never in the line");
                require(
                        written > since() || !lacks(since(), said::equals),
                        "an observer was told of " + said + ", which was outdated before it began");
                require(
                        before == null || IN_TIME.compare(before, said) < 0,
                        "an observer was told of " + said + " after " + before);
                requireFirst(said, report.number("revision"));
                before = said;
            }
        }

        private void requireFirst(Pair said, long revision) throws WrongAnswerException {
            forbid(
                    revision,
                    pair -> pair.createRevision() < said.createRevision(),
                    said.key() + " is said to lead while another client is ahead of it");
        }

        private boolean isAsAsked(Pair pair, long lease) {
            return pair.value().equals(request.text("value")) && pair.lease() == lease;
        }

        private static Predicate<Pair> isPlaceOf(EtcdMessage leader) {
            return pair -> pair.key().equals(leader.text("key")) && pair.createRevision() == leader.number("rev");
        }

        private static Predicate<Pair> isPlaceOf(Pair other) {
            return pair -> pair.key().equals(other.key()) && pair.createRevision() == other.createRevision();
        }

        /** Whether the line of a revision is known and has no such key. */
        private boolean lacks(long revision, Predicate<Pair> wanted) {
            return line(revision)
                    .filter(line -> line.stream().noneMatch(wanted))
                    .isPresent();
        }

        private void forbid(long revision, Predicate<Pair> forbidden, String meaning) throws WrongAnswerException {
            var found =
                    line(revision).orElse(List.of()).stream().filter(forbidden).findFirst();
            if (found.isPresent()) {
                throw new WrongAnswerException(meaning + ": revision " + revision + " has " + found.get());
            }
        }

        private static void require(boolean holds, String otherwise) throws WrongAnswerException {
            if (!holds) {
                throw new WrongAnswerException(otherwise);
            }
        }

        private Optional<List<Pair>> line(long revision) {
            return answer.message("lines").fields().get(Long.toString(revision)) instanceof Map<?, ?> range
                    ? Optional.of(new EtcdMessage(range)
                            .messages("kvs").stream().map(Judgement::pair).toList())
                    : Optional.empty();
        }

        private long since() {
            return request.number("since");
        }

        private long revision() {
            return answer.number("revision");
        }

        private long now() {
            return answer.number("now");
        }

        private static Pair pair(EtcdMessage kv) {
            return new Pair(
                    kv.text("key"),
                    kv.text("value"),
                    kv.number("createRevision"),
                    kv.number("modRevision"),
                    kv.number("version"),
                    kv.number("lease"));
        }
    }
}
