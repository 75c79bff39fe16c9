package io.raftkv.raft.core;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * The members of a cluster, and what a majority of them is (P 6). All counting of servers is done here, so no rule has
 * to know whether one majority is needed or two.
 *
 * @param voters the servers whose votes and acknowledgements count, ascending. In a joint configuration these are the
 *     voters of {@code C_new}. Empty only for {@link #NONE}
 * @param oldVoters in a joint configuration {@code C_old,new} the voters of {@code C_old}, of which a majority is
 *     needed as well, ascending; otherwise empty
 * @param learners servers that receive the log and count for no majority (D 4.2.1), ascending. They answer RequestVote
 *     all the same: a candidate whose log has the entry that makes them voters may need their votes, although they do
 *     not have this entry yet
 * @param joining servers without a vote that become voters as soon as they have caught up (D 4.2.1), ascending
 * @param addresses the addresses for the transport, for servers that have one; opaque to the algorithm
 */
public record Configuration(
        List<Long> voters,
        List<Long> oldVoters,
        List<Long> learners,
        List<Long> joining,
        SortedMap<Long, String> addresses) {

    /** No members. A server that waits to be added to an existing cluster starts with it. */
    public static final Configuration NONE =
            new Configuration(List.of(), List.of(), List.of(), List.of(), new TreeMap<>());

    /**
     * Checks and sorts.
     *
     * @throws IllegalArgumentException if an id is 0, a server is named twice, is both a voter and a learner, or has an
     *     address but is not a member; or if there are members but no voter
     */
    public Configuration {
        voters = sorted("voters", voters);
        oldVoters = sorted("oldVoters", oldVoters);
        learners = sorted("learners", learners);
        joining = sorted("joining", joining);
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        requireDisjoint(voters, learners);
        requireDisjoint(voters, joining);
        requireDisjoint(learners, joining);
        SortedSet<Long> everybody = union(voters, oldVoters, learners, joining);
        if (voters.isEmpty() && !everybody.isEmpty()) {
            throw new IllegalArgumentException("a configuration needs at least one voter, but has only " + everybody);
        }
        if (!everybody.containsAll(addresses.keySet())) {
            throw new IllegalArgumentException("addresses are given for servers that take no part: " + addresses
                    + ", those that do are " + everybody);
        }
    }

    /** The configuration of these voters, without addresses. */
    public static Configuration of(Long... voters) {
        return of(Arrays.asList(voters));
    }

    /** The configuration of these voters, without addresses. */
    public static Configuration of(Collection<Long> voters) {
        return new Configuration(List.copyOf(voters), List.of(), List.of(), List.of(), new TreeMap<>());
    }

    /** The configuration of these voters, each with its address. */
    public static Configuration of(SortedMap<Long, String> addressesOfVoters) {
        return new Configuration(
                List.copyOf(addressesOfVoters.keySet()), List.of(), List.of(), List.of(), addressesOfVoters);
    }

    /** {@code C_old,new} for the change from {@code old} to this configuration (P 6). */
    Configuration jointWith(Configuration old) {
        var everybodysAddresses = new TreeMap<>(old.addresses());
        everybodysAddresses.putAll(addresses);
        everybodysAddresses.keySet().removeIf(server -> !contains(server) && !old.voters.contains(server));
        return new Configuration(voters, old.voters, learners, joining, everybodysAddresses);
    }

    /** {@code C_new}, if this is {@code C_old,new} (P 6). */
    Configuration withoutOld() {
        var remaining = new TreeMap<>(addresses);
        remaining
                .keySet()
                .removeIf(
                        server -> !voters.contains(server) && !learners.contains(server) && !joining.contains(server));
        return new Configuration(voters, List.of(), learners, joining, remaining);
    }

    /** This configuration, with the joining {@code server} turned into a learner. */
    Configuration withLearner(long server) {
        return new Configuration(
                voters,
                oldVoters,
                Stream.concat(learners.stream(), Stream.of(server)).toList(),
                joining.stream().filter(other -> other != server).toList(),
                addresses);
    }

    // Members.

    /** Whether {@code server} may vote and may become leader. */
    public boolean isVoter(long server) {
        return voters.contains(server) || oldVoters.contains(server);
    }

    /** Whether this is {@code C_old,new}: two majorities are needed until the change is complete (P 6). */
    public boolean isJoint() {
        return !oldVoters.isEmpty();
    }

    /** Whether {@code server} is a member, with or without a vote. */
    public boolean contains(long server) {
        return isVoter(server) || learners.contains(server) || joining.contains(server);
    }

    /** All servers that receive the log, ascending. */
    public SortedSet<Long> members() {
        return union(voters, oldVoters, learners, joining);
    }

    // Majorities.

    /**
     * Whether the servers that satisfy {@code agrees} are a majority; in a joint configuration, a majority of both sets
     * of voters.
     */
    public boolean isMajority(LongPredicate agrees) {
        return reachedByMajority(server -> agrees.test(server) ? 1 : 0) == 1;
    }

    /**
     * The highest value that a majority of the voters has reached; in a joint configuration, a majority of each set of
     * voters. The argument gives the value of each voter, such as an index that it has stored, a round that it has
     * confirmed, or the time of its last contact.
     */
    public long reachedByMajority(LongUnaryOperator value) {
        Invariants.check(!voters.isEmpty(), () -> "a configuration without voters has no majority");
        long reached = reachedByMajorityOf(voters, value);
        return isJoint() ? Math.min(reached, reachedByMajorityOf(oldVoters, value)) : reached;
    }

    private static long reachedByMajorityOf(List<Long> voters, LongUnaryOperator value) {
        long[] values = new long[voters.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = value.applyAsLong(voters.get(i));
        }
        Arrays.sort(values);
        return values[(values.length - 1) / 2]; // ascending, so this value and all after it are those of a majority
    }

    // The payload of a log entry.

    /** The payload of a log entry of type {@link EntryType#CONFIGURATION}. */
    public ByteBuffer encode() {
        return ConfigurationFormat.encode(this);
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws IllegalArgumentException if the payload is not a configuration, or has a later format
     */
    public static Configuration decode(ByteBuffer payload) {
        return ConfigurationFormat.decode(payload.duplicate());
    }

    private static List<Long> sorted(String field, List<Long> servers) {
        if (servers.contains(0L)) {
            throw new IllegalArgumentException(field + " has 0, which is no server id: it stands for no server");
        }
        if (servers.stream().distinct().count() != servers.size()) {
            throw new IllegalArgumentException(field + " names a server twice: " + servers);
        }
        return servers.stream().sorted().toList();
    }

    private static void requireDisjoint(List<Long> some, List<Long> others) {
        if (some.stream().anyMatch(others::contains)) {
            throw new IllegalArgumentException("a server is listed twice in one configuration: " + some + " " + others);
        }
    }

    @SafeVarargs
    private static SortedSet<Long> union(List<Long>... groups) {
        var everybody = new TreeSet<Long>();
        for (List<Long> group : groups) {
            everybody.addAll(group);
        }
        return everybody;
    }

    /** Short: omits empty lists. */
    @Override
    public String toString() {
        var text = new StringBuilder(isJoint() ? DebugText.servers(oldVoters) + "+" : "");
        text.append(DebugText.servers(voters));
        if (!learners.isEmpty()) {
            text.append(" learners ").append(DebugText.servers(learners));
        }
        if (!joining.isEmpty()) {
            text.append(" joining ").append(DebugText.servers(joining));
        }
        return text.toString();
    }
}
