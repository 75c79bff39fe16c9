package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.model.EtcdMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the alarms which clients raise refuse what they must, for as long as they are active, and that they are
 * listed. Other alarms, such as those of a nemesis or of a quota, justify a refusal.
 */
public final class AlarmAnswers {
    private static final String NOSPACE = "NOSPACE";
    private static final String CORRUPT = "CORRUPT";

    /** The kind of alarm for each reason of a refusal. */
    private static final Map<String, String> KINDS =
            Map.of("etcdserver: mvcc: database space exceeded", NOSPACE, "etcdserver: corrupt cluster", CORRUPT);

    private record Alarm(long member, String kind) {

        static Alarm of(EtcdMessage message) {
            return new Alarm(message.number("memberID"), message.text("alarm"));
        }

        @Override
        public String toString() {
            return "the alarm " + kind + " of member " + member;
        }
    }

    private final Map<Alarm, Lifetime> alarms = new LinkedHashMap<>();
    private final List<EtcdCall> lists = new ArrayList<>();

    /** From this event of the history on, the tester may clear any alarm. */
    private final long healedAt;

    /** From this event on, an alarm of the fault {@code no-space} may be active. */
    private final long noSpaceAt;

    /** From this event on, a disk may be full. */
    private final long diskFullAt;

    public AlarmAnswers(List<EtcdCall> calls, List<Event> events) {
        for (EtcdCall call : calls) {
            if (call.is("Alarm") && !call.hasFailed()) {
                if (!isList(call)) {
                    alarms.computeIfAbsent(Alarm.of(call.request()), none -> new Lifetime())
                            .add(call, call.request().text("action").equals("ACTIVATE"));
                } else if (call.isAnswered()) {
                    lists.add(call);
                }
            }
        }
        this.healedAt = first(events, event -> event.function().equals("heal"));
        this.noSpaceAt = first(events, event -> String.valueOf(event.value()).contains("no-space"));
        this.diskFullAt = first(events, event -> String.valueOf(event.value()).contains("disk-full"));
    }

    private static long first(List<Event> events, Predicate<Event> fault) {
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i).isNemesis() && fault.test(events.get(i))) {
                return i;
            }
        }
        return Long.MAX_VALUE;
    }

    private static boolean isList(EtcdCall call) {
        return Set.of("", "GET").contains(call.request().text("action"));
    }

    private static List<Alarm> shownBy(EtcdCall call) {
        return call.response().messages("alarms").stream().map(Alarm::of).toList();
    }

    private static boolean asksFor(EtcdCall list, String kind) {
        return Set.of("", "NONE", kind).contains(list.request().text("alarm"));
    }

    /** What is wrong with the outcome of a request; null if nothing is. */
    public @Nullable Contradiction contradiction(EtcdCall call) {
        if (call.hasFailed()) {
            String kind = KINDS.get(call.error());
            return kind == null ? null : ofRefusal(call, kind);
        }
        if (!call.isAnswered() || call.isRefused()) {
            return null;
        }
        if (call.is("Alarm")) {
            return isList(call) ? ofList(call) : ofChange(call);
        }
        return call.mayWrite() || call.is("LeaseGrant") || call.is("Compact") ? ofAcceptance(call) : null;
    }

    private @Nullable Contradiction ofAcceptance(EtcdCall call) {
        return Contradiction.first(alarms.keySet(), alarm -> {
            EtcdCall activation = activation(alarm, call);
            return activation != null && stops(alarm.kind, call)
                    ? wrong(call, "is accepted, although " + alarm + " is active", activation)
                    : null;
        });
    }

    /** An alarm stops a transaction whichever branch it would execute. */
    private static boolean stops(String kind, EtcdCall call) {
        return switch (kind) {
            case NOSPACE -> call.is("LeaseGrant") || call.parts().stream().anyMatch(part -> part.is("Put"));
            case CORRUPT -> call.parts().stream().anyMatch(part -> !part.is("Range"));
            default -> false;
        };
    }

    private @Nullable Contradiction ofRefusal(EtcdCall call, String kind) {
        boolean isOfSpace = kind.equals(NOSPACE);
        // A session repeats its first answer. Hashes and compactions need free space on the disk.
        if (call.isInSession() || call.is("HashKV") || call.is("Compact") || (isOfSpace && diskFullAt < call.end())) {
            return null;
        }
        String refused = "is refused with \"" + call.error() + "\", although ";
        boolean isPossible = alarms.entrySet().stream()
                .anyMatch(alarm ->
                        alarm.getKey().kind.equals(kind) && alarm.getValue().isPossibleDuring(call));
        if (isOfSpace && !stops(kind, call)) {
            return isPossible ? wrong(call, refused + "it needs no space", null) : null;
        }
        // A delayed request of the nemesis can raise its alarm at any later time, and the nemesis then clears it again.
        long foreignAt = isOfSpace ? noSpaceAt : Long.MAX_VALUE;
        if (isPossible || foreignAt < call.end()) {
            return null;
        }
        // An alarm that the store has raised by itself stays until everything is healed, so a later list shows it.
        for (EtcdCall list : lists) {
            if (list.begin() > call.end() && list.end() < Math.min(healedAt, foreignAt) && asksFor(list, kind)) {
                return shownBy(list).stream().allMatch(shown -> !shown.kind.equals(kind) || alarms.containsKey(shown))
                        ? wrong(call, refused + "no such alarm is active", list)
                        : null;
            }
        }
        return null;
    }

    private @Nullable Contradiction ofList(EtcdCall call) {
        List<Alarm> shown = shownBy(call);
        return Contradiction.first(alarms.entrySet(), known -> {
            Alarm alarm = known.getKey();
            if (!asksFor(call, alarm.kind)) {
                return shown.contains(alarm)
                        ? wrong(call, "lists " + alarm + ", which is of another kind", null)
                        : null;
            }
            boolean isShown = shown.contains(alarm);
            EtcdCall proof = isShown ? known.getValue().absentDuring(call) : activation(alarm, call);
            return proof == null
                    ? null
                    : wrong(call, isShown ? "lists " + alarm + ", which was cleared" : "lacks " + alarm, proof);
        });
    }

    /** The answer names the alarm, unless the request clears one that is not active. */
    private @Nullable Contradiction ofChange(EtcdCall call) {
        Alarm alarm = Alarm.of(call.request());
        EtcdCall activation = activation(alarm, call);
        boolean isChanged = activation != null || call.request().text("action").equals("ACTIVATE");
        return isChanged && KINDS.containsValue(alarm.kind) && !shownBy(call).equals(List.of(alarm))
                ? wrong(call, "does not answer with " + alarm, activation)
                : null;
    }

    private @Nullable EtcdCall activation(Alarm alarm, EtcdCall during) {
        Lifetime lifetime = alarms.get(alarm);
        return lifetime == null || healedAt < during.end() ? null : lifetime.presentDuring(during);
    }

    private static Contradiction wrong(EtcdCall call, String what, @Nullable EtcdCall because) {
        return new Contradiction("alarm", call + " " + what, call, null, because);
    }
}
