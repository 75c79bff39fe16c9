package io.raftkv.jepsen.nemesis;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.nemesis.internal.FaultTraits;
import io.raftkv.jepsen.nemesis.internal.Learner;
import io.raftkv.jepsen.nemesis.internal.SystemNemeses;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.FaultSchedule;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The start or the end of a fault.
 *
 * @param at time since the start of the run
 * @param moment that the step waits for from then on
 * @param nemesis the name of the {@link Nemesis}
 * @param phase start or end
 * @param fault what happens
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record Step(Duration at, Moment moment, String nemesis, Phase phase, Fault fault) {

    private static final String WAITS_FOR = "@";
    private static final String SERVER = Target.PREFIX + "\\d{1,18}";

    /** The phases of a fault. */
    public enum Phase {
        /** The fault begins. */
        START("start"),
        /** The fault is healed. */
        END("end");

        private final String text;

        Phase(String text) {
            this.text = text;
        }

        static Phase parse(String text) {
            for (Phase phase : values()) {
                if (phase.text.equals(text)) {
                    return phase;
                }
            }
            throw new IllegalArgumentException("'" + text + "' must be start or end");
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** Creates a step that waits for no moment. */
    public Step(Duration at, String nemesis, Phase phase, Fault fault) {
        this(at, Moment.AT_ONCE, nemesis, phase, fault);
    }

    /**
     * The fault of an action. {@link Fault} is sealed and belongs to the simulation, so an operator's step there carries the target.
     *
     * @hidden
     */
    @Internal
    public static Fault actionAt(Target target) {
        return new Fault.Rebuild(target);
    }

    /** Whether the name of the nemesis alone says what happens, as in {@code graceful-stop start at S1}. Only described systems have such steps. */
    public boolean isAction() {
        return fault instanceof Fault.Rebuild && SystemNemeses.has(nemesis);
    }

    /** The servers of a step that {@linkplain #isAction is an action}. */
    public Target actionTarget() {
        return ((Fault.Rebuild) fault).target();
    }

    /** What happens, as a schedule says it. */
    public String faultText() {
        return isAction() ? "at " + actionTarget() : fault.text();
    }

    FaultSchedule.Timed timed() {
        return new FaultSchedule.Timed(at, fault);
    }

    /**
     * The servers named in the text of the fault. The members of a group such as the leaders are known only when the
     * fault happens.
     */
    List<Long> serversNamed() {
        return Arrays.stream(fault.text().split(" "))
                .filter(word -> word.matches(SERVER))
                .map(Target::parseServer)
                .toList();
    }

    /** The clients named in the text of the fault, by their numbers from 1. */
    List<Integer> clientsNamed() {
        return fault instanceof Fault.ClientLinks links && links.client() > 0 ? List.of(links.client()) : List.of();
    }

    /** The servers that can exist after this step. */
    List<Long> serversAdded() {
        return fault instanceof Fault.Members members
                ? members.change().steps().stream()
                        .filter(step -> step instanceof MembershipChange.Step.AddLearner
                                || step instanceof MembershipChange.Step.Join
                                || step instanceof MembershipChange.Step.AddVoter)
                        .map(MembershipChange.Step::server)
                        .toList()
                : List.of();
    }

    /** Whether the fault leaves no trace if it is healed at once. A crash, for example, does. */
    boolean needsTime() {
        return FaultTraits.of(fault).effect() == FaultTraits.Effect.OVER_TIME;
    }

    /** Whether the nemesis counts as tested if this step hits a server. It must be a start, and not of size 0. */
    public boolean canStrike() {
        // A partition says nothing about a learner that was never added.
        return phase == Phase.START
                && !FaultTraits.of(fault).changesNothing()
                && (!nemesis.equals(Learner.NAME) || fault instanceof Fault.Members);
    }

    /** The same step; a partition keeps only these servers. */
    Step among(Set<Long> servers) {
        Fault same = switch (fault) {
            case Fault.Partition(var kind, var order) -> new Fault.Partition(kind, among(servers, order));
            case Fault.Flapping(var every, var kind, var order) ->
                new Fault.Flapping(every, kind, among(servers, order));
            default -> fault;
        };
        return new Step(at, moment, nemesis, phase, same);
    }

    private static List<Target> among(Set<Long> servers, List<Target> order) {
        return order.stream()
                .filter(target -> !(target instanceof Target.Server(var id)) || servers.contains(id))
                .toList();
    }

    static Step parse(String line) {
        String[] words = line.split("\\s+", 4);
        if (words.length < 4) {
            throw new IllegalArgumentException("'" + line
                    + "' must be a time, a nemesis, start or end, and a fault, such as 1500ms kill start kill leaders");
        }
        String[] timeAndMoment = words[0].split(WAITS_FOR, 2);
        var moment = timeAndMoment.length == 1 ? Moment.AT_ONCE : Moment.parse(timeAndMoment[1]);
        String fault = SystemNemeses.has(words[1]) ? words[3].replaceFirst("^at\\b", "rebuild") : words[3];
        var timed = FaultSchedule.parse(timeAndMoment[0] + " " + fault).faults().getFirst();
        return new Step(timed.at(), moment, words[1], Phase.parse(words[2]), timed.fault());
    }

    @Override
    public String toString() {
        String[] timeAndFault = timed().toString().split(" ", 2);
        String time = moment == Moment.AT_ONCE ? timeAndFault[0] : timeAndFault[0] + WAITS_FOR + moment;
        return time + " " + nemesis + " " + phase + " " + faultText();
    }
}
