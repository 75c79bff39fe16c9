package io.raftkv.jepsen.nemesis;

import io.raftkv.jepsen.nemesis.RecurringNemesis.Episode;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The list of all faults, each as a {@link Nemesis}. */
public final class Nemeses {

    /** The name of a nemesis that chooses among the kinds of partitions. It is not in the list. */
    public static final String ANY_PARTITION = "partition";

    /** The name of a nemesis that cuts off one leader after the other. It is made for programs, and is not in the list. */
    public static final String FLAPPING_PRIMARIES = FlappingPrimaries.NAME;

    /** The name of a nemesis that pauses each leader. It is made for described systems, and is not in the list. */
    public static final String PAUSE_PRIMARIES = "pause-primaries";

    /** The names of the nemeses that discard what servers have not made durable. */
    public static final List<String> POWER_LOSSES = List.of("power-loss", "power-loss-all");

    private static final Fault HEAL_NETWORK = new Fault.HealNetwork();
    private static final Fault RESTART = new Fault.Restart(Target.Group.ALL);
    private static final List<Fault> HEAL_DISKS = List.of(new Fault.HealDisk(Target.Group.ALL), RESTART);
    private static final long MILLION = 1_000_000;

    /** The number of clients among which a fault chooses. */
    static final int CLIENTS = 3;

    /**
     * The path prefixes of the files that can be damaged: segments of the log, the record of its snapshot, the vote,
     * and the identity of the member.
     */
    private static final List<String> DAMAGED_PATHS =
            List.of("log/0", "log/0", "log/0", "log/snapshot", "vote", "identity");

    private static final List<Nemesis> ALL = List.of(
            partition("partition-one", "one server, often the leader, is cut off", PartitionKind.PARTITION_ONE),
            partition(
                    "partition-half",
                    "a minority and a majority cannot reach each other",
                    PartitionKind.PARTITION_HALF),
            partition("majorities-ring", "each server reaches a different majority", PartitionKind.MAJORITIES_RING),
            partition("bridge", "only one server reaches both halves", PartitionKind.BRIDGE),
            new RecurringNemesis("one-way", "one server can only send or only receive", Nemeses::oneWay),
            partition("primaries", "each leader is cut off", PartitionKind.PRIMARIES),
            new RecurringNemesis("flapping", "the links of a partition repeatedly fail and recover", Nemeses::flapping),
            links(
                    "slow-link",
                    "messages take up to 150 ms",
                    (random, good) -> good.withDelays(good.minDelay(), Duration.ofMillis(random.nextLong(5, 150)))),
            new RecurringNemesis(
                    "late-messages",
                    "messages from and to one server take up to 4 s, and arrive after elections",
                    Nemeses::lateMessages),
            new RecurringNemesis(
                    "backlog",
                    "messages to the leader queue up for seconds, while the others do not hear it",
                    Nemeses::backlog),
            links(
                    "lossy-link",
                    "up to a third of the messages are lost",
                    (random, good) -> good.withLoss(random.nextInt(1, 34))),
            links(
                    "reorder",
                    "messages overtake each other",
                    (random, good) -> good.withDelays(Duration.ZERO, Duration.ofMillis(random.nextLong(2, 40)))),
            links(
                    "duplicate",
                    "up to half of the messages arrive twice",
                    (random, good) -> good.withDuplicates(random.nextInt(1, 50))),
            links(
                    "throttle",
                    "links carry 4 kB to 1 MB a second",
                    (random, good) -> good.withBytesPerSecond(1L << random.nextInt(12, 20))),
            servers("kill", "a server is killed and restarted later", Fault.Kill::new, Fault.Restart::new),
            servers(
                    "power-loss",
                    "a server loses everything that was not yet durable",
                    Fault.PowerLoss::new,
                    Fault.Restart::new),
            servers(
                    "disk-torn-write",
                    "a server loses power during a write, of which only a part is stored",
                    Fault.TornWrite::new,
                    Fault.Restart::new),
            servers("pause", "a server is paused", Fault.Pause::new, Fault.Resume::new),
            new RecurringNemesis("restart", "a server is killed and restarted at once", Nemeses::restart),
            new RecurringNemesis(
                    "rolling-restart", "all servers are restarted, one after the other", Nemeses::rollingRestart),
            new RecurringNemesis(
                    "kill-all",
                    "all servers are killed and restarted later",
                    (random, victims) -> Episode.of(new Fault.Kill(Target.Group.ALL), RESTART)),
            new RecurringNemesis(
                    "power-loss-all",
                    "all servers lose power at once",
                    (random, victims) -> Episode.of(new Fault.PowerLoss(Target.Group.ALL), RESTART)),
            clocks(
                    "clock-jump",
                    "a clock jumps by milliseconds or up to an hour",
                    (random, target) -> new Fault.ClockJump(target, upToAnHour(random))),
            clocks(
                    "clock-drift",
                    "a clock runs up to 20 % too fast or too slow",
                    (random, target) -> new Fault.ClockDrift(target, random.nextLong(-MILLION / 5, MILLION / 5))),
            clocks("clock-freeze", "a clock stops", (random, target) -> new Fault.ClockFreeze(target)),
            clocks(
                    "clock-strobe",
                    "a clock repeatedly jumps forward and back",
                    (random, target) -> new Fault.ClockStrobe(
                            target, upToAnHour(random), Duration.ofMillis(random.nextLong(5, 500)))),
            new RecurringNemesis(
                    "disk-lost-writes",
                    "disks report unwritten data as durable, then all servers lose power: no store survives this",
                    Nemeses::lostWrites),
            new RecurringNemesis(
                    "disk-corrupt",
                    "a bit flips on the disk of a stopped server, which refuses to start and is rebuilt",
                    Nemeses::corrupt),
            disks(
                    "disk-full",
                    "a disk is full",
                    (random, target) -> new Fault.DiskFull(target, random.nextLong(100_000))),
            disks(
                    "disk-slow",
                    "every fsync takes up to 100 ms",
                    (random, target) -> new Fault.DiskSlow(target, Duration.ofMillis(random.nextLong(1, 100)))),
            disks(
                    "disk-error",
                    "every fsync fails, which stops the server",
                    (random, target) -> new Fault.DiskError(target)),
            new RecurringNemesis("membership", "members are added, replaced and removed", Nemeses::membership),
            new RecurringNemesis(
                    "membership-many", "several members are added and removed at once", Nemeses::manyMembers),
            new RecurringNemesis(
                    "transfer-leader",
                    "the leader transfers its leadership",
                    (random, victims) ->
                            Episode.of(new Fault.TransferLeadership(random.nextInt(2) == 0 ? 0 : victims.id()))),
            new RecurringNemesis(
                    "compact",
                    "the store is compacted up to a recent revision",
                    (random, victims) -> Episode.of(new Fault.Compact(random.nextLong(200)))),
            new RecurringNemesis(
                    "snapshot-now",
                    "logs are compacted while a server is down, which then needs a snapshot",
                    Nemeses::snapshotNow),
            new RecurringNemesis(
                    "defragment",
                    "a store applies nothing for up to 2 s, as during a defragmentation",
                    (random, victims) -> Episode.of(new Fault.Defragment(
                            victims.oneOrLeaders(), Duration.ofMillis(random.nextLong(50, 2_000))))),
            new RecurringNemesis(
                    "no-space",
                    "an alarm about missing space stops all writes except deletions",
                    (random, victims) -> Episode.of(new Fault.NoSpace(true), new Fault.NoSpace(false))),
            new RecurringNemesis(
                    "overload",
                    "every second more requests arrive at once than a server accepts",
                    (random, victims) ->
                            Episode.of(new Fault.Overload(random.nextInt(1_200, 2_000)), new Fault.Overload(0))),
            new RecurringNemesis(
                    "client-partition",
                    "requests or answers of clients are lost",
                    (random, victims) -> clientLinks(random, Duration.ZERO, 100)),
            new RecurringNemesis(
                    "client-slow-link",
                    "requests and answers take up to 3 s longer, so some arrive after the timeout",
                    (random, victims) ->
                            clientLinks(random, Duration.ofMillis(random.nextLong(50, 3_000)), random.nextInt(10))),
            new ShortReigns(),
            new Learner());

    private static final List<Nemesis> OF_PROCESSES = List.of(
            badClients(Fault.BadClients.Kind.SLOW, "extra clients read and upload at 40 kB a second"),
            badClients(Fault.BadClients.Kind.SUSPENDED, "extra clients begin many calls, then neither read nor write"),
            badClients(Fault.BadClients.Kind.GREEDY, "extra clients make hundreds of large calls at once"));

    private Nemeses() {}

    /** The nemeses for every simulated test, in the order of the list. Adding one changes the test of each drawn seed. */
    public static List<Nemesis> all() {
        return ALL;
    }

    /** Other nemeses, which need the workload {@code keyspaces}. */
    public static List<Nemesis> ofKeyspaces() {
        return KeyspaceNemeses.ALL;
    }

    /** Other nemeses, which need real processes. */
    public static List<Nemesis> ofProcesses() {
        return OF_PROCESSES;
    }

    /**
     * The nemeses of a composition such as {@code partition-half+clock-drift+kill}; none for {@code none}.
     *
     * @throws IllegalArgumentException if a name is unknown; the message lists all names
     */
    public static List<Nemesis> parse(String composition) {
        if (composition.equals("none")) {
            return List.of();
        }
        var nemeses = new ArrayList<Nemesis>();
        for (String name : composition.split("\\+", -1)) {
            nemeses.add(named(name.strip()));
        }
        return List.copyOf(nemeses);
    }

    /** The names in a composition, as {@link #parse} reads it. */
    public static List<String> names(String composition) {
        return parse(composition).stream().map(Nemesis::name).toList();
    }

    /** False for a partition that cuts no link of so few servers. */
    public static boolean canAffect(String name, int servers) {
        return servers
                >= switch (name) {
                    case "majorities-ring" -> 4;
                    case "bridge", SystemNemeses.ROLLING_OUTAGE -> 3;
                    case ANY_PARTITION, "partition-one", "partition-half", "primaries", "one-way", "flapping" -> 2;
                    default -> 1;
                };
    }

    private static Nemesis named(String name) {
        if (name.equals(ANY_PARTITION)) {
            return new RecurringNemesis(name, "a partition of any kind", Nemeses::anyPartition);
        } else if (name.startsWith(SystemNemeses.CUSTOM)) {
            return SystemNemeses.custom(name);
        } else if (name.equals(PAUSE_PRIMARIES)) {
            return servers(
                    name, "each leader is paused", any -> new Fault.Pause(Target.Group.LEADERS), Fault.Resume::new);
        }
        return Stream.of(ALL, ofKeyspaces(), OF_PROCESSES, SystemNemeses.ALL, List.<Nemesis>of(new FlappingPrimaries()))
                .flatMap(List::stream)
                .filter(nemesis -> nemesis.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no nemesis '" + name + "', only none, "
                        + String.join(
                                ", ",
                                Stream.of(ALL, ofKeyspaces(), OF_PROCESSES, SystemNemeses.ALL)
                                        .flatMap(List::stream)
                                        .map(Nemesis::name)
                                        .toList())
                        + ", and several joined by +"));
    }

    // Groups of nemeses that differ in one value.

    private static Nemesis partition(String name, String description, PartitionKind kind) {
        return new RecurringNemesis(name, description, (random, victims) -> {
            List<Target> order = kind == PartitionKind.PRIMARIES ? List.of(Target.Group.LEADERS) : victims.order();
            return Episode.of(new Fault.Partition(kind, order), HEAL_NETWORK);
        });
    }

    private static Nemesis links(
            String name, String description, BiFunction<RandomGenerator, LinkConditions, LinkConditions> conditions) {
        return new RecurringNemesis(name, description, (random, victims) -> {
            var bad = conditions.apply(random, LinkConditions.GOOD);
            Fault fault = random.nextInt(3) == 0 ? new Fault.OneLink(anyLink(victims), bad) : new Fault.Links(bad);
            return Episode.of(fault, HEAL_NETWORK);
        });
    }

    /** A server sends nothing to itself. */
    private static Link anyLink(Victims victims) {
        long from = victims.id();
        long to = victims.id();
        return new Link(from, to == from ? from % victims.nodes() + 1 : to);
    }

    private static Nemesis servers(
            String name, String description, Function<Target, Fault> stop, Function<Target, Fault> start) {
        return new RecurringNemesis(
                name,
                description,
                (random, victims) -> Episode.of(stop.apply(victims.oneOrLeaders()), start.apply(Target.Group.ALL)));
    }

    private static Nemesis clocks(String name, String description, BiFunction<RandomGenerator, Target, Fault> fault) {
        return new RecurringNemesis(
                name,
                description,
                (random, victims) ->
                        Episode.of(fault.apply(random, victims.oneOrLeaders()), new Fault.HealClock(Target.Group.ALL)));
    }

    private static Nemesis disks(String name, String description, BiFunction<RandomGenerator, Target, Fault> fault) {
        return new RecurringNemesis(
                name,
                description,
                (random, victims) -> new Episode(List.of(fault.apply(random, victims.oneOrLeaders())), HEAL_DISKS));
    }

    private static Nemesis badClients(Fault.BadClients.Kind kind, String description) {
        return new RecurringNemesis(
                kind + "-clients",
                description,
                (random, victims) -> Episode.of(
                        new Fault.BadClients(kind, victims.oneOrLeaders(), true),
                        new Fault.BadClients(kind, Target.Group.ALL, false)));
    }

    // Nemeses that belong to no group.

    private static Episode anyPartition(RandomGenerator random, Victims victims) {
        var kinds = List.of(PartitionKind.PARTITION_ONE, PartitionKind.PARTITION_HALF, PartitionKind.MAJORITIES_RING);
        int choices = victims.nodes() > 3 ? kinds.size() : 2; // a ring of three cuts nothing
        return Episode.of(new Fault.Partition(kinds.get(random.nextInt(choices)), victims.order()), HEAL_NETWORK);
    }

    private static Episode oneWay(RandomGenerator random, Victims victims) {
        var kind = random.nextBoolean() ? PartitionKind.ONE_WAY_MUTE : PartitionKind.ONE_WAY_DEAF;
        return Episode.of(new Fault.Partition(kind, victims.order()), HEAL_NETWORK);
    }

    private static Episode flapping(RandomGenerator random, Victims victims) {
        var kinds = PartitionKind.values();
        var every = Duration.ofMillis(random.nextLong(10, 1_000));
        return Episode.of(
                new Fault.Flapping(every, kinds[random.nextInt(kinds.length)], victims.order()), HEAL_NETWORK);
    }

    private static Episode lateMessages(RandomGenerator random, Victims victims) {
        var late = LinkConditions.GOOD.withDelays(Duration.ZERO, Duration.ofMillis(random.nextLong(500, 4_000)));
        long server = victims.id();
        var links = new ArrayList<Fault>();
        for (long other = 1; other <= victims.nodes(); other++) {
            links.add(new Fault.OneLink(new Link(server, other), late));
            links.add(new Fault.OneLink(new Link(other, server), late));
        }
        return new Episode(links, List.of(HEAL_NETWORK));
    }

    /** The leader still hears answers from before the election of its successor. */
    private static Episode backlog(RandomGenerator random, Victims victims) {
        var narrow = LinkConditions.GOOD.withBytesPerSecond(random.nextLong(100, 1_000));
        long server = victims.id();
        var steps = new ArrayList<Fault>();
        steps.add(new Fault.TransferLeadership(server));
        for (long other = 1; other <= victims.nodes(); other++) {
            if (other != server) {
                steps.add(new Fault.OneLink(new Link(other, server), narrow));
            }
        }
        steps.add(new Fault.Partition(PartitionKind.ONE_WAY_MUTE, List.of(new Target.Server(server))));
        return new Episode(steps, List.of(HEAL_NETWORK));
    }

    private static Episode restart(RandomGenerator random, Victims victims) {
        return new Episode(List.of(new Fault.Kill(victims.oneOrLeaders()), RESTART), List.of());
    }

    private static Episode rollingRestart(RandomGenerator random, Victims victims) {
        var steps = new ArrayList<Fault>();
        for (Target server : victims.each()) {
            steps.add(new Fault.Kill(server));
            steps.add(new Fault.Restart(server));
        }
        return new Episode(steps, List.of());
    }

    private static Episode lostWrites(RandomGenerator random, Victims victims) {
        return new Episode(
                List.of(new Fault.DiskLie(Target.Group.ALL), new Fault.PowerLoss(Target.Group.ALL)), HEAL_DISKS);
    }

    /** Chooses a file that a server reads at its start. Most often it is a log, which holds most of the data. */
    private static Episode corrupt(RandomGenerator random, Victims victims) {
        Target server = victims.one();
        String path = DAMAGED_PATHS.get(random.nextInt(DAMAGED_PATHS.size()));
        return new Episode(
                List.of(new Fault.Kill(server), new Fault.DiskCorrupt(server, path)),
                List.of(RESTART, new Fault.Rebuild(Target.Group.ALL)));
    }

    private static Episode snapshotNow(RandomGenerator random, Victims victims) {
        return new Episode(
                List.of(
                        new Fault.Kill(victims.oneOrLeaders()),
                        new Fault.SnapshotNow(Target.Group.ALL),
                        new Fault.SnapshotNow(Target.Group.ALL)),
                List.of(RESTART));
    }

    /** Chooses the links of one client or of all, in one or both directions. */
    private static Episode clientLinks(RandomGenerator random, Duration delay, int lossPercent) {
        int client = random.nextInt(CLIENTS + 1);
        var ways = Fault.ClientLinks.Way.values();
        return Episode.of(
                new Fault.ClientLinks(client, ways[random.nextInt(ways.length)], delay, lossPercent),
                new Fault.HealClients());
    }

    /**
     * Lets a new server replace another one or join, or removes a server. Removed servers return later, when others are
     * removed.
     */
    private static Episode membership(RandomGenerator random, Victims victims) {
        long joiningMember = random.nextLong(1, victims.nodes() + 3L);
        long leaver = victims.id();
        MembershipChange.Step join =
                new MembershipChange.Step.Join(joiningMember, SimulatedCluster.addressOf(joiningMember));
        MembershipChange.Step voter =
                new MembershipChange.Step.AddVoter(joiningMember, SimulatedCluster.addressOf(joiningMember));
        MembershipChange.Step leave = new MembershipChange.Step.Remove(leaver);
        var change = switch (random.nextInt(5)) {
            case 0 -> MembershipChange.of(leave);
            case 1 -> joiningMember == leaver ? MembershipChange.of(join) : MembershipChange.of(join, leave);
            // This needs two majorities at once, and one of the voters still has no data.
            case 2 -> joiningMember == leaver ? MembershipChange.of(join) : MembershipChange.of(voter, leave);
            default -> MembershipChange.of(join);
        };
        return Episode.of(new Fault.Members(change));
    }

    /** Removes one or two servers, and usually adds another one that has no data yet. */
    private static Episode manyMembers(RandomGenerator random, Victims victims) {
        long leaver = victims.id();
        long next = leaver % victims.nodes() + 1;
        long joiningMember = victims.nodes() + random.nextLong(1, 3);
        var steps = new ArrayList<MembershipChange.Step>(List.of(new MembershipChange.Step.Remove(leaver)));
        if (next != leaver && random.nextBoolean()) {
            steps.add(new MembershipChange.Step.Remove(next));
        }
        if (random.nextInt(3) > 0) {
            steps.add(new MembershipChange.Step.AddVoter(joiningMember, SimulatedCluster.addressOf(joiningMember)));
        }
        return Episode.of(new Fault.Members(new MembershipChange(steps, MembershipChange.Safety.KEEP_LIVING_QUORUM)));
    }

    /** Chooses a jump forward or back. Milliseconds are as likely as minutes. */
    private static Duration upToAnHour(RandomGenerator random) {
        Duration far = Duration.ofMillis(1L << random.nextInt(22));
        return random.nextBoolean() ? far : far.negated();
    }
}
