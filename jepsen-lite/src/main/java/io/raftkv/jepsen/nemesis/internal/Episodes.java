package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.internal.RecurringNemesis.Episode;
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

/** Draws the steps of the nemeses in the {@link NemesisCatalog}. */
final class Episodes {
    private static final Fault HEAL_NETWORK = new Fault.HealNetwork();
    static final Fault RESTART = new Fault.Restart(Target.Group.ALL);
    private static final List<Fault> HEAL_DISKS = List.of(new Fault.HealDisk(Target.Group.ALL), RESTART);
    static final long MILLION = 1_000_000;

    /** The number of clients among which a fault chooses. */
    static final int CLIENTS = 3;

    /**
     * The path prefixes of the files that can be damaged: segments of the log, the record of its snapshot, the vote,
     * and the identity of the member.
     */
    private static final List<String> DAMAGED_PATHS =
            List.of("log/0", "log/0", "log/0", "log/snapshot", "vote", "identity");

    private Episodes() {}

    // Groups of nemeses that differ in one value.

    static Nemesis partition(String name, String description, PartitionKind kind) {
        return new RecurringNemesis(name, description, (random, victims) -> {
            List<Target> order = kind == PartitionKind.PRIMARIES ? List.of(Target.Group.LEADERS) : victims.order();
            return Episode.of(new Fault.Partition(kind, order), HEAL_NETWORK);
        });
    }

    static Nemesis links(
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

    static Nemesis servers(
            String name, String description, Function<Target, Fault> stop, Function<Target, Fault> start) {
        return new RecurringNemesis(
                name,
                description,
                (random, victims) -> Episode.of(stop.apply(victims.oneOrLeaders()), start.apply(Target.Group.ALL)));
    }

    static Nemesis clocks(String name, String description, BiFunction<RandomGenerator, Target, Fault> fault) {
        return new RecurringNemesis(
                name,
                description,
                (random, victims) ->
                        Episode.of(fault.apply(random, victims.oneOrLeaders()), new Fault.HealClock(Target.Group.ALL)));
    }

    static Nemesis disks(String name, String description, BiFunction<RandomGenerator, Target, Fault> fault) {
        return new RecurringNemesis(
                name,
                description,
                (random, victims) -> new Episode(List.of(fault.apply(random, victims.oneOrLeaders())), HEAL_DISKS));
    }

    static Nemesis badClients(Fault.BadClients.Kind kind, String description) {
        return new RecurringNemesis(
                kind + "-clients",
                description,
                (random, victims) -> Episode.of(
                        new Fault.BadClients(kind, victims.oneOrLeaders(), true),
                        new Fault.BadClients(kind, Target.Group.ALL, false)));
    }

    // Nemeses that belong to no group.

    static Episode anyPartition(RandomGenerator random, Victims victims) {
        var kinds = List.of(PartitionKind.PARTITION_ONE, PartitionKind.PARTITION_HALF, PartitionKind.MAJORITIES_RING);
        int choices = victims.nodes() > 3 ? kinds.size() : 2; // a ring of three cuts nothing
        return Episode.of(new Fault.Partition(kinds.get(random.nextInt(choices)), victims.order()), HEAL_NETWORK);
    }

    static Episode oneWay(RandomGenerator random, Victims victims) {
        var kind = random.nextBoolean() ? PartitionKind.ONE_WAY_MUTE : PartitionKind.ONE_WAY_DEAF;
        return Episode.of(new Fault.Partition(kind, victims.order()), HEAL_NETWORK);
    }

    static Episode flapping(RandomGenerator random, Victims victims) {
        var kinds = PartitionKind.drawn();
        var every = Duration.ofMillis(random.nextLong(10, 1_000));
        return Episode.of(
                new Fault.Flapping(every, kinds.get(random.nextInt(kinds.size())), victims.order()), HEAL_NETWORK);
    }

    static Episode lateMessages(RandomGenerator random, Victims victims) {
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
    static Episode backlog(RandomGenerator random, Victims victims) {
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

    static Episode restart(RandomGenerator random, Victims victims) {
        return new Episode(List.of(new Fault.Kill(victims.oneOrLeaders()), RESTART), List.of());
    }

    static Episode rollingRestart(RandomGenerator random, Victims victims) {
        var steps = new ArrayList<Fault>();
        for (Target server : victims.each()) {
            steps.add(new Fault.Kill(server));
            steps.add(new Fault.Restart(server));
        }
        return new Episode(steps, List.of());
    }

    static Episode load(RandomGenerator random, Victims victims) {
        return random.nextBoolean()
                ? Episode.of(RoleSequences.burst(random), new Fault.Overload(0))
                : Episode.of(new Fault.Silence(), new Fault.HealClients());
    }

    static Episode lostWrites(RandomGenerator random, Victims victims) {
        return new Episode(
                List.of(new Fault.DiskLie(Target.Group.ALL), new Fault.PowerLoss(Target.Group.ALL)), HEAL_DISKS);
    }

    /** Chooses a file that a server reads at its start. Most often it is a log, which holds most of the data. */
    static Episode corrupt(RandomGenerator random, Victims victims) {
        Target server = victims.one();
        String path = DAMAGED_PATHS.get(random.nextInt(DAMAGED_PATHS.size()));
        return new Episode(
                List.of(new Fault.Kill(server), new Fault.DiskCorrupt(server, path)),
                List.of(RESTART, new Fault.Rebuild(Target.Group.ALL)));
    }

    static Episode snapshotNow(RandomGenerator random, Victims victims) {
        return new Episode(
                List.of(
                        new Fault.Kill(victims.oneOrLeaders()),
                        new Fault.SnapshotNow(Target.Group.ALL),
                        new Fault.SnapshotNow(Target.Group.ALL)),
                List.of(RESTART));
    }

    /** Chooses the links of one client or of all, in one or both directions. */
    static Episode clientLinks(RandomGenerator random, Duration delay, int lossPercent) {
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
    static Episode membership(RandomGenerator random, Victims victims) {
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
    static Episode manyMembers(RandomGenerator random, Victims victims) {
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
    static Duration upToAnHour(RandomGenerator random) {
        Duration far = Duration.ofMillis(1L << random.nextInt(22));
        return random.nextBoolean() ? far : far.negated();
    }
}
