package io.raftkv.raft.sim;

import io.raftkv.common.FlagDuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** The text form of a {@link Fault}: its name and its parameters, separated by spaces. */
final class FaultText {

    private static final String MILLIS = "ms";
    private static final String PARTS_PER_MILLION = "ppm";
    private static final String FORCED = "forced";
    private static final String ANY = "any";
    private static final String ON = "on";
    private static final String OFF = "off";
    private static final String ALL = "all";
    private static final String CLIENT = "C";
    private static final int NANO_DIGITS_OF_MILLIS = 6;

    private FaultText() {}

    static String write(Fault fault) {
        return switch (fault) {
            case Fault.PowerLoss(var target) -> "power-loss " + target;
            case Fault.TornWrite(var target) -> "torn-write " + target;
            case Fault.Kill(var target) -> "kill " + target;
            case Fault.Restart(var target) -> "restart " + target;
            case Fault.Pause(var target) -> "pause " + target;
            case Fault.Resume(var target) -> "resume " + target;
            case Fault.Partition(var kind, var order) -> write(kind, order);
            case Fault.Flapping(var every, var kind, var order) ->
                "flapping " + write(every) + " " + write(kind, order);
            case Fault.Links(var conditions) -> "links " + write(conditions);
            case Fault.OneLink(var link, var conditions) ->
                "link S" + link.from() + " S" + link.to() + " " + write(conditions);
            case Fault.HealNetwork() -> "heal-network";
            case Fault.ClockDrift(var target, var parts) -> "clock-drift " + target + " " + parts + PARTS_PER_MILLION;
            case Fault.ClockJump(var target, var by) -> "clock-jump " + target + " " + write(by);
            case Fault.ClockFreeze(var target) -> "clock-freeze " + target;
            case Fault.ClockStrobe(var target, var by, var every) ->
                "clock-strobe " + target + " " + write(by) + " " + write(every);
            case Fault.HealClock(var target) -> "heal-clock " + target;
            case Fault.DiskSlow(var target, var perForce) -> "disk-slow " + target + " " + write(perForce);
            case Fault.DiskFull(var target, var roomBytes) -> "disk-full " + target + " " + roomBytes;
            case Fault.DiskErrorOnce(var target) -> "disk-error-once " + target;
            case Fault.DiskError(var target) -> "disk-error " + target;
            case Fault.DiskLie(var target) -> "disk-lie " + target;
            case Fault.DiskCorrupt(var target, var path) -> "disk-corrupt " + target + " " + path;
            case Fault.HealDisk(var target) -> "heal-disk " + target;
            case Fault.Members(var change) -> "membership " + write(change);
            case Fault.TransferLeadership(var to) -> "transfer-leader " + (to == 0 ? ANY : Target.PREFIX + to);
            case Fault.Rebuild(var target) -> "rebuild " + target;
            case Fault.SnapshotNow(var target) -> "snapshot-now " + target;
            case Fault.Compact(var keep) -> "compact " + keep;
            case Fault.Defragment(var target, var lasts) -> "defragment " + target + " " + write(lasts);
            case Fault.NoSpace(var isActive) -> "no-space " + (isActive ? ON : OFF);
            case Fault.Overload(var requestsPerSecond) -> "overload " + requestsPerSecond;
            case Fault.BadClients(var kind, var target, var isActive) ->
                kind + "-clients " + target + " " + (isActive ? ON : OFF);
            case Fault.ClientLinks(var client, var way, var delay, var loss) ->
                "client-links " + (client == 0 ? ALL : CLIENT + client) + " " + way + " delay " + write(delay)
                        + " loss " + loss;
            case Fault.Silence() -> "silence";
            case Fault.HealClients() -> "heal-clients";
            case Fault.AddKeyspace(var keyspace) -> "add-keyspace " + keyspace;
            case Fault.RemoveKeyspace(var keyspace) -> "remove-keyspace " + keyspace;
            case Fault.MoveReplica(var keyspace, var to) -> "move-replica " + keyspace + " " + to;
            case Fault.Drain(var target, var isActive) -> "drain " + target + " " + (isActive ? ON : OFF);
            case Fault.LoseMachine(var target) -> "lose-machine " + target;
            case Fault.LoseReplica(var keyspace, var target) -> "lose-replica " + keyspace + " " + target;
        };
    }

    static Fault read(String text) {
        var words = new Words(text);
        String name = words.next();
        Fault fault = PartitionKind.isKind(name)
                ? new Fault.Partition(PartitionKind.parse(name), readTargets(words))
                : read(name, words);
        words.requireEnd();
        return fault;
    }

    private static Fault read(String name, Words words) {
        return switch (name) {
            case "power-loss" -> new Fault.PowerLoss(words.nextTarget());
            case "torn-write" -> new Fault.TornWrite(words.nextTarget());
            case "kill" -> new Fault.Kill(words.nextTarget());
            case "restart" -> new Fault.Restart(words.nextTarget());
            case "pause" -> new Fault.Pause(words.nextTarget());
            case "resume" -> new Fault.Resume(words.nextTarget());
            case "flapping" ->
                new Fault.Flapping(readPeriod(words.next()), PartitionKind.parse(words.next()), readTargets(words));
            case "links" -> new Fault.Links(readConditions(words));
            case "link" -> new Fault.OneLink(new Link(words.nextServer(), words.nextServer()), readConditions(words));
            case "heal-network" -> new Fault.HealNetwork();
            case "clock-drift" ->
                new Fault.ClockDrift(
                        words.nextTarget(),
                        readNumber(
                                words.next(), PARTS_PER_MILLION, -SimulatedClock.MAX_LOST, SimulatedClock.MAX_GAINED));
            case "clock-jump" -> new Fault.ClockJump(words.nextTarget(), readDuration(words.next()));
            case "clock-freeze" -> new Fault.ClockFreeze(words.nextTarget());
            case "clock-strobe" ->
                new Fault.ClockStrobe(words.nextTarget(), readDuration(words.next()), readPeriod(words.next()));
            case "heal-clock" -> new Fault.HealClock(words.nextTarget());
            case "disk-slow" -> new Fault.DiskSlow(words.nextTarget(), readTime(words.next()));
            case "disk-full" -> new Fault.DiskFull(words.nextTarget(), readNumber(words.next(), "", 0, Long.MAX_VALUE));
            case "disk-error-once" -> new Fault.DiskErrorOnce(words.nextTarget());
            case "disk-error" -> new Fault.DiskError(words.nextTarget());
            case "disk-lie" -> new Fault.DiskLie(words.nextTarget());
            case "disk-corrupt" -> new Fault.DiskCorrupt(words.nextTarget(), words.next());
            case "heal-disk" -> new Fault.HealDisk(words.nextTarget());
            case "membership" -> new Fault.Members(readChange(words));
            case "transfer-leader" -> new Fault.TransferLeadership(readServerOrAny(words.next()));
            case "rebuild" -> new Fault.Rebuild(words.nextTarget());
            case "snapshot-now" -> new Fault.SnapshotNow(words.nextTarget());
            case "compact" -> new Fault.Compact(readNumber(words.next(), "", 0, Long.MAX_VALUE));
            case "defragment" -> new Fault.Defragment(words.nextTarget(), readTime(words.next()));
            case "no-space" -> new Fault.NoSpace(readSwitch(words.next()));
            case "overload" -> new Fault.Overload((int) readNumber(words.next(), "", 0, Integer.MAX_VALUE));
            case "slow-clients" -> readBadClients(Fault.BadClients.Kind.SLOW, words);
            case "suspended-clients" -> readBadClients(Fault.BadClients.Kind.SUSPENDED, words);
            case "greedy-clients" -> readBadClients(Fault.BadClients.Kind.GREEDY, words);
            case "client-links" -> readClientLinks(words);
            case "silence" -> new Fault.Silence();
            case "heal-clients" -> new Fault.HealClients();
            case "add-keyspace" -> new Fault.AddKeyspace(words.next());
            case "remove-keyspace" -> new Fault.RemoveKeyspace(words.next());
            case "move-replica" -> new Fault.MoveReplica(words.next(), words.nextTarget());
            case "drain" -> new Fault.Drain(words.nextTarget(), readSwitch(words.next()));
            case "lose-machine" -> new Fault.LoseMachine(words.nextTarget());
            case "lose-replica" -> new Fault.LoseReplica(words.next(), words.nextTarget());
            default -> throw new IllegalArgumentException("unknown fault '" + name + "'");
        };
    }

    private static boolean readSwitch(String word) {
        return switch (word) {
            case ON -> true;
            case OFF -> false;
            default -> throw new IllegalArgumentException("expected on or off, not '" + word + "'");
        };
    }

    /** In milliseconds, with up to six decimals. */
    static String write(Duration duration) {
        return BigDecimal.valueOf(duration.toNanos(), NANO_DIGITS_OF_MILLIS)
                        .stripTrailingZeros()
                        .toPlainString()
                + MILLIS;
    }

    /** Unlike a flag, it may be negative, and milliseconds may have an exponent, as a script may print them. */
    private static Duration readDuration(String text) {
        try {
            if (text.matches("[-+.\\deE]+" + MILLIS)) {
                BigDecimal millis = new BigDecimal(without(MILLIS, text));
                return Duration.ofNanos(
                        millis.movePointRight(NANO_DIGITS_OF_MILLIS).longValueExact());
            }
            return text.startsWith("-") ? FlagDuration.parse(text.substring(1)).negated() : FlagDuration.parse(text);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException("'" + text + "' is not a possible time, such as 1500ms or 1.5s", e);
        }
    }

    static Duration readTime(String text) {
        Duration time = readDuration(text);
        if (time.isNegative()) {
            throw new IllegalArgumentException("'" + text + "' must not be negative");
        }
        return time;
    }

    private static Duration readPeriod(String text) {
        Duration period = readDuration(text);
        if (!period.isPositive()) {
            throw new IllegalArgumentException("the period '" + text + "' must be positive");
        }
        return period;
    }

    private static int readPercent(String text) {
        return (int) readNumber(text, "", 0, 100);
    }

    private static long readNumber(String text, String unit, long least, long most) {
        try {
            long number = Long.parseLong(without(unit, text));
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // The message below says more.
        }
        throw new IllegalArgumentException("'" + text + "' must be a whole number from " + least + " to " + most);
    }

    private static String without(String ending, String text) {
        if (!text.endsWith(ending)) {
            throw new IllegalArgumentException("'" + text + "' must end with " + ending);
        }
        return text.substring(0, text.length() - ending.length());
    }

    private static long readServerOrAny(String text) {
        return text.equals(ANY) ? 0 : Target.parseServer(text);
    }

    private static String write(PartitionKind kind, List<Target> order) {
        return order.stream().map(target -> " " + target).collect(Collectors.joining("", kind.toString(), ""));
    }

    private static List<Target> readTargets(Words words) {
        List<Target> targets = new ArrayList<>();
        while (words.hasNext()) {
            targets.add(words.nextTarget());
        }
        return List.copyOf(targets);
    }

    private static String write(LinkConditions conditions) {
        return "delay " + write(conditions.minDelay()) + " " + write(conditions.maxDelay())
                + " loss " + conditions.lossPercent()
                + " duplicates " + conditions.duplicatePercent()
                + " bytes/s "
                + (conditions.bytesPerSecond() == LinkConditions.UNLIMITED
                        ? ANY
                        : Long.toString(conditions.bytesPerSecond()));
    }

    private static LinkConditions readConditions(Words words) {
        words.expect("delay");
        Duration minDelay = readDuration(words.next());
        Duration maxDelay = readDuration(words.next());
        words.expect("loss");
        int loss = readPercent(words.next());
        words.expect("duplicates");
        int duplicates = readPercent(words.next());
        words.expect("bytes/s");
        String bytes = words.next();
        return new LinkConditions(
                minDelay,
                maxDelay,
                loss,
                duplicates,
                bytes.equals(ANY) ? LinkConditions.UNLIMITED : readNumber(bytes, "", 1, Long.MAX_VALUE));
    }

    private static Fault readBadClients(Fault.BadClients.Kind kind, Words words) {
        return new Fault.BadClients(kind, words.nextTarget(), readSwitch(words.next()));
    }

    private static Fault readClientLinks(Words words) {
        int client = readClientOrAll(words.next());
        var way = readWay(words.next());
        words.expect("delay");
        Duration delay = readTime(words.next());
        words.expect("loss");
        return new Fault.ClientLinks(client, way, delay, readPercent(words.next()));
    }

    private static int readClientOrAll(String text) {
        if (text.equals(ALL)) {
            return 0;
        }
        if (!text.matches(CLIENT + "[1-9]\\d*")) {
            throw new IllegalArgumentException("'" + text + "' is not a client; expected all or a number such as C3");
        }
        return Integer.parseInt(text.substring(CLIENT.length()));
    }

    private static Fault.ClientLinks.Way readWay(String text) {
        return Arrays.stream(Fault.ClientLinks.Way.values())
                .filter(way -> way.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' must be requests, answers or both"));
    }

    private static String write(MembershipChange change) {
        String steps = change.steps().stream().map(FaultText::write).collect(Collectors.joining(" "));
        return change.safety() == MembershipChange.Safety.FORCED ? FORCED + " " + steps : steps;
    }

    private static String write(Step step) {
        String verb = switch (step) {
            case Step.AddLearner add -> "add-learner";
            case Step.Join join -> "join";
            case Step.AddVoter add -> "add-voter";
            case Step.Promote promote -> "promote";
            case Step.Remove remove -> "remove";
            case Step.Move move -> "move";
        };
        return verb + " " + Target.PREFIX + step.server();
    }

    private static MembershipChange readChange(Words words) {
        boolean forced = words.skip(FORCED);
        List<Step> steps = new ArrayList<>();
        while (words.hasNext()) {
            steps.add(readStep(words.next(), words.nextServer()));
        }
        MembershipChange change = MembershipChange.of(steps.toArray(new Step[0]));
        return forced ? change.forced() : change;
    }

    private static Step readStep(String verb, long server) {
        String address = SimulatedCluster.addressOf(server);
        return switch (verb) {
            case "add-learner" -> new Step.AddLearner(server, address);
            case "join" -> new Step.Join(server, address);
            case "add-voter" -> new Step.AddVoter(server, address);
            case "promote" -> new Step.Promote(server);
            case "remove" -> new Step.Remove(server);
            case "move" -> new Step.Move(server, address);
            default -> throw new IllegalArgumentException("unknown membership change '" + verb + "'");
        };
    }

    /** The words of a line. */
    private static final class Words {

        private final String line;
        private final List<String> words;
        private int at;

        Words(String line) {
            this.line = line;
            this.words = Arrays.asList(line.strip().split("\\s+"));
        }

        boolean hasNext() {
            return at < words.size();
        }

        String next() {
            if (!hasNext()) {
                throw new IllegalArgumentException("'" + line + "' is incomplete");
            }
            return words.get(at++);
        }

        Target nextTarget() {
            return Target.parse(next());
        }

        long nextServer() {
            return Target.parseServer(next());
        }

        boolean skip(String word) {
            boolean isNext = hasNext() && words.get(at).equals(word);
            if (isNext) {
                at++;
            }
            return isNext;
        }

        void expect(String word) {
            if (!skip(word)) {
                throw new IllegalArgumentException("'" + line + "' must have '" + word + "' as word " + (at + 1));
            }
        }

        void requireEnd() {
            if (hasNext()) {
                throw new IllegalArgumentException("'" + line + "' has an unexpected word: " + words.get(at));
            }
        }
    }
}
