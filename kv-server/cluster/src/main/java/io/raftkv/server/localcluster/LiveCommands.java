package io.raftkv.server.localcluster;

import io.raftkv.client.Get;
import io.raftkv.common.FlagDuration;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.faults.ClockPage;
import io.raftkv.server.localcluster.live.LiveTrace;
import io.raftkv.server.proto.PeerMember;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the page and other terminals can ask of the {@link Supervisor}. Any thread may call any method. */
final class LiveCommands {

    private static final Duration LONGEST_DELAY = Duration.ofMinutes(1);
    private static final Duration LONGEST_JUMP = Duration.ofDays(365);

    /** The most arguments of a command. A further one must not be ignored: {@code kill n1 n2} would spare n2. */
    private static final Map<String, Integer> MAX_ARGUMENTS = Map.ofEntries(
            Map.entry("heal", 1),
            Map.entry("leader", 0),
            Map.entry("endpoints", 1),
            Map.entry("isolate", 1),
            Map.entry("lose-response", 1),
            Map.entry("kill", 1),
            Map.entry("pause", 1),
            Map.entry("resume", 1),
            Map.entry("restart", 1),
            Map.entry("rebuild", 1),
            Map.entry("add", 0),
            Map.entry("remove", 1),
            Map.entry("slow", 2),
            Map.entry("clock", 2));

    private final ProcessCluster cluster;
    private final List<LocalMember> possible;
    private final LocalNetwork network;
    private final SlowMotion slowMotion;
    private final LocalClients clients;
    private final LiveTrace trace;
    private final PrintStream terminal;

    /** The processes that a command has ended, or is about to end. */
    private final Set<LocalProcess> endedOnPurpose = ConcurrentHashMap.newKeySet();

    private final Map<String, Duration> jumps = new ConcurrentSkipListMap<>();

    /** The servers that were paused during a {@code heal}, and whose clocks are repaired when they resume. */
    private final Set<String> missedHeal = ConcurrentHashMap.newKeySet();

    /** @param possible the members and the servers that can be added */
    LiveCommands(
            ProcessCluster cluster,
            List<LocalMember> possible,
            LocalNetwork network,
            SlowMotion slowMotion,
            LocalClients clients,
            LiveTrace trace,
            PrintStream terminal) {
        this.cluster = cluster;
        this.possible = possible;
        this.network = network;
        this.slowMotion = slowMotion;
        this.clients = clients;
        this.trace = trace;
        this.terminal = terminal;
    }

    /**
     * Executes a command, and says what has happened.
     *
     * @param words a subcommand of {@code cluster} with its arguments; or {@code put N KEY VALUE}, {@code get N KEY},
     *     {@code get-serializable N KEY}, {@code keys PREFIX}, {@code fill N}, {@code slow-motion on|off}, {@code faults} or {@code status-table}
     * @throws StartRefusedException if the command is wrong or impossible now
     */
    String execute(List<String> words) {
        int allowed = MAX_ARGUMENTS.getOrDefault(words.getFirst(), words.size());
        if (words.size() > 1 + allowed) {
            throw new StartRefusedException("'" + words.get(1 + allowed) + "' is one argument too many for "
                    + words.getFirst() + "; see --help");
        }
        return switch (words.getFirst()) {
            case "put" -> clients.put(server(words), word(words, 2), word(words, 3));
            case "get" -> clients.get(server(words), word(words, 2), Get.Consistency.LINEARIZABLE);
            case "get-serializable" -> clients.get(server(words), word(words, 2), Get.Consistency.SERIALIZABLE);
            case "fill" -> {
                int count = Supervisor.SNAPSHOT_COUNT + 2 * Supervisor.CATCHUP_ENTRIES;
                clients.fill(server(words), count);
                yield count + " puts are acknowledged";
            }
            case "endpoints" -> words.size() == 1 ? cluster.state().clientUrls() : endpointsOf(words.get(1));
            case "leader" -> awaitLeader().name();
            case "faults" -> (String.join("\n", faults()) + (slowMotion.isOn() ? "\nslow motion is on" : "")).strip();
            case "keys" -> clients.keys(cluster.state().active(), word(words, 1));
            case "status" -> StatusTable.json(cluster, execute(List.of("faults")), activeFaults());
            case "status-table" -> (StatusTable.text(cluster) + "\n" + execute(List.of("faults"))).strip();
            // Faults can be injected and healed while these two wait.
            case "add" -> beginToAdd().get();
            case "remove" -> new Membership(cluster, endedOnPurpose::add).remove(word(words, 1));
            default -> inject(words);
        };
    }

    private synchronized Supplier<String> beginToAdd() {
        return new Membership(cluster, endedOnPurpose::add).add(possible);
    }

    /** Must be called when a server is no longer in the cluster's file. */
    void forget(LocalMember server) throws IOException {
        jumps.remove(server.name());
        missedHeal.remove(server.name());
        trace.removed(server.name(), network.cuts());
    }

    /** One fault at a time, because each changes the cluster's file or the network. */
    private synchronized String inject(List<String> words) {
        if (words.getFirst().equals("partition") && words.contains("--one-way")) {
            var groups = words.stream().skip(1).filter(word -> !word.equals("--one-way"));
            return inject(Stream.concat(Stream.of("partition-one-way"), groups).toList());
        }
        try {
            var client = words.stream().skip(1).findFirst().flatMap(network::client);
            if (client.isEmpty()
                    && words.getFirst().equals("partition")
                    && words.size() == 3
                    && network.client(words.get(2)).isPresent()) {
                return inject(List.of("partition", words.get(2), words.get(1)));
            }
            if (client.isPresent()) {
                return disturb(client.get(), words);
            }
            return switch (words.getFirst()) {
                case "lose-response" ->
                    throw new StartRefusedException(
                            "there is no such client; first give it endpoints, as in: endpoints A");
                case "isolate" -> {
                    requireAllLinks();
                    yield partition(List.of(serverAndNoClient(words).name()), true);
                }
                case "partition" -> partition(words.subList(1, words.size()), true);
                case "partition-one-way" -> partition(words.subList(1, words.size()), false);
                case "slow" -> slow(serverAndNoClient(words), word(words, 2));
                case "clock" -> jump(server(words), word(words, 2));
                case "slow-motion" -> setSlowMotion(word(words, 1));
                case "heal" -> {
                    if (words.size() > 1) {
                        throw new StartRefusedException(
                                "there is no client '" + words.get(1) + "'; to heal servers, give no name");
                    }
                    yield heal();
                }
                case "kill", "pause", "resume", "restart", "rebuild" -> control(words.getFirst(), word(words, 1));
                default ->
                    throw new StartRefusedException(
                            "this cluster does not know the command '" + words.getFirst() + "'; see cluster --help");
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String endpointsOf(String client) {
        if (!client.matches("(?!(n?\\d+|leader|follower)$)\\w[\\w.-]{0,63}")) {
            throw new StartRefusedException(
                    "the name of a client must be a word that names no server, such as A or worker-1");
        }
        return network.openClient(
                        client, path -> terminal.println("the client " + client + " loses a response: that of " + path))
                .endpoints();
    }

    private String disturb(ClientLink client, List<String> words) throws IOException {
        String subject = "the client " + words.get(1);
        return announce(
                switch (words.getFirst()) {
                    case "isolate" -> {
                        client.cut(cluster.state().members());
                        yield subject + " is cut off from all servers";
                    }
                    case "partition" -> {
                        var groups = joinAtCommas(words.subList(2, words.size()));
                        if (groups.size() != 1) {
                            throw new StartRefusedException(
                                    "a client is cut off from one group, as in: partition A n1,n2");
                        }
                        var servers = group(groups.getFirst());
                        client.cut(servers);
                        yield subject + " is cut off from " + names(servers);
                    }
                    case "heal" -> {
                        client.heal();
                        yield subject + " is healed";
                    }
                    case "slow" -> {
                        client.slow(duration(word(words, 2), LONGEST_DELAY, "a delay of up to 1m, such as 200ms"));
                        yield "messages from and to " + subject + " take " + words.get(2) + " longer";
                    }
                    case "lose-response" -> {
                        client.loseNextResponse();
                        yield subject + " will lose its next response";
                    }
                    default ->
                        throw new StartRefusedException("the commands for " + subject
                                + " are isolate, partition, slow, lose-response and heal, not '" + words.getFirst()
                                + "'");
                });
    }

    /** A leader that was just cut off still says that it leads, so this waits for one that a connected majority follows. */
    LocalMember awaitLeader() {
        return cluster.await(
                "no server leads a majority",
                statuses -> ClusterView.leader(statuses)
                        .filter(leader -> hasMajority(leader, statuses))
                        .map(Map.Entry::getKey));
    }

    private boolean hasMajority(Map.Entry<LocalMember, LocalStatus> leader, Map<LocalMember, LocalStatus> statuses) {
        long term = leader.getValue().term();
        var list = MemberList.ask(List.of(leader.getKey()), cluster.state().members());
        long supporters = statuses.entrySet().stream()
                .filter(server -> list.find(server.getKey())
                        .filter(member -> !member.getLearner())
                        .isPresent())
                .filter(server ->
                        server.getValue().hasLeader() && server.getValue().term() == term)
                .filter(server -> network.connects(leader.getKey(), server.getKey()))
                .count();
        return 2 * supporters
                > list.members().stream().filter(member -> !member.getLearner()).count();
    }

    /** Like {@link #execute}, but for a test: a role waits for an election, and a start for its server. */
    String executeAndWait(List<String> words) {
        String verb = words.getFirst();
        if (Set.of("add", "remove").contains(verb)) {
            var _ = awaitLeader();
        }
        if (words.size() < 2 || Set.of("resume", "endpoints").contains(verb)) {
            return execute(words);
        }
        if (words.contains("leader") || words.contains("follower")) {
            var _ = awaitLeader();
        }
        if (!Set.of("restart", "rebuild").contains(verb)) {
            return execute(words);
        }
        LocalMember server = server(words);
        var named = new ArrayList<>(words);
        named.set(1, server.name());
        String result = execute(named);
        var _ = cluster.await(
                server.name() + " does not answer", statuses -> Optional.ofNullable(statuses.get(server)));
        return result;
    }

    private LocalMember server(List<String> words) {
        return cluster.member(word(words, 1));
    }

    /** For a command that accepts clients, too. */
    private LocalMember serverAndNoClient(List<String> words) {
        try {
            return server(words);
        } catch (StartRefusedException unknown) {
            var names = network.clientNames();
            throw names.isEmpty()
                    ? unknown
                    : new StartRefusedException(
                            unknown.getMessage() + "; the clients are " + String.join(", ", names), unknown);
        }
    }

    private static String word(List<String> words, int at) {
        if (at >= words.size()) {
            throw new StartRefusedException("the command needs more arguments; see --help");
        }
        return words.get(at);
    }

    private String partition(List<String> groupsInWords, boolean isBothWays) throws IOException {
        requireAllLinks();
        var groups = groups(groupsInWords);
        var first = groups.getFirst();
        var others = groups.stream().skip(1).flatMap(List::stream).toList();
        if (!isBothWays) {
            network.cut(first, others);
            return announce("messages from " + names(first) + " to " + names(others) + " are lost");
        }
        for (var senders : groups) {
            groups.stream().filter(group -> !group.equals(senders)).forEach(group -> network.cut(senders, group));
        }
        return announce(names(first) + (first.size() == 1 ? " is" : " are") + " cut off from " + names(others)
                + (groups.size() > 2 ? ", and these groups from each other" : ""));
    }

    /** A member whose server somebody else has started does not connect through the proxy. */
    private void requireAllLinks() {
        var own = cluster.state().members().stream().map(LocalMember::name).toList();
        if (own.containsAll(trace.members())) {
            return; // without a question to the servers, which a paused one would delay
        }
        new Membership(cluster)
                .refresh().outside(cluster.state().members()).stream()
                        .filter(PeerMember::getStarted)
                        .map(MemberList::nameOf)
                        .findFirst()
                        .ifPresent(name -> {
                            throw new StartRefusedException("the links of " + name
                                    + " cannot be disturbed, because this command has not started it; replace it with '"
                                    + cluster.command("remove " + name) + "' and 'add'");
                        });
    }

    /** At least two groups: if there is only one, all other servers are the second. */
    private List<List<LocalMember>> groups(List<String> groupsInWords) {
        var rest = new ArrayList<>(cluster.state().members());
        var groups = new ArrayList<List<LocalMember>>();
        for (String names : joinAtCommas(groupsInWords)) {
            var group = group(names);
            for (var server : group) {
                if (!rest.remove(server)) {
                    throw new StartRefusedException(server.name() + " is named twice; put each server into one group");
                }
            }
            groups.add(group);
        }
        if (groups.size() == 1 && !rest.isEmpty()) {
            groups.add(rest);
        }
        if (groups.size() < 2) {
            throw new StartRefusedException("a partition needs servers on both sides, as in: partition n1 n2,n3");
        }
        return groups;
    }

    private List<LocalMember> group(String names) {
        return Stream.of(names.split(",", -1))
                .map(name -> cluster.member(name.strip()))
                .toList();
    }

    /** A blank beside a comma, as in {@code n1 n2, n3}, begins no new group. */
    private static List<String> joinAtCommas(List<String> words) {
        return words.isEmpty()
                ? words
                : List.of(String.join(" ", words)
                        .replaceAll("\\s*,\\s*", ",")
                        .strip()
                        .split("\\s+", -1));
    }

    private static String names(List<LocalMember> servers) {
        return servers.stream().map(LocalMember::name).collect(Collectors.joining(", "));
    }

    private String slow(LocalMember server, String text) throws IOException {
        Duration delay = duration(text, LONGEST_DELAY, "a delay of up to 1m, such as 200ms");
        requireAllLinks();
        network.slow(server, delay);
        return announce("messages from and to " + server.name() + " take " + delay.toMillis() + " ms longer");
    }

    private String setSlowMotion(String state) {
        if (!List.of("on", "off").contains(state)) {
            throw new StartRefusedException("'" + state + "': expected on or off");
        }
        slowMotion.set(state.equals("on"));
        return "slow motion is " + state;
    }

    private String jump(LocalMember server, String text) throws IOException {
        Duration size = duration(text.replaceFirst("^[+-]", ""), LONGEST_JUMP, "up to a year, such as +30s or -2s");
        Duration by = text.startsWith("-") ? size.negated() : size;
        if (cluster.state().isPaused(server)) {
            throw new StartRefusedException(server.name() + " is paused; resume it first");
        }
        ClusterView.post(server, ClockPage.PATH + "?jump=" + by.toNanos());
        jumps.merge(server.name(), by, Duration::plus);
        String amount = size.toMillis() + " ms";
        return announce("the clock of " + server.name()
                + (by.isNegative()
                        ? " stands still for " + amount + ", because it never goes back"
                        : " jumps ahead by " + amount));
    }

    private static Duration duration(String text, Duration longest, String expected) {
        try {
            Duration duration = FlagDuration.parse(text);
            if (duration.isNegative() || duration.compareTo(longest) > 0) {
                throw new IllegalArgumentException("out of range");
            }
            return duration;
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException("'" + text + "': expected " + expected, e);
        }
    }

    private String heal() throws IOException {
        network.heal();
        for (String name : List.copyOf(jumps.keySet())) {
            if (cluster.state().isPaused(cluster.member(name))) {
                missedHeal.add(name);
            } else if (cluster.state().isAlive(cluster.member(name))) {
                healClock(cluster.member(name));
            }
        }
        return announce("the network is healed");
    }

    private void healClock(LocalMember server) {
        ClusterView.post(server, ClockPage.PATH + "?heal");
        jumps.remove(server.name());
        slowMotion.clockWasReset(server);
    }

    private String control(String verb, String name) throws IOException {
        LocalMember member = cluster.targetOf(verb, name);
        String server = member.name();
        var before = cluster.state();
        if (verb.equals("resume") && before.isPaused(member)) {
            announcePause(server, false); // before its next step
        }
        Runnable whenDown = () -> {
            before.process(member).ifPresent(endedOnPurpose::add);
            jumps.remove(server);
            missedHeal.remove(server);
            slowMotion.clockWasReset(member);
            try {
                trace.stopped(server, verb.equals("kill") ? "is killed" : "is stopped");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        String result = cluster.control(verb, server, whenDown);
        switch (verb) {
            case "pause" -> announcePause(server, true);
            case "resume" -> {
                if (missedHeal.remove(server)) {
                    healClock(member);
                }
            }
            case "kill" -> {
                whenDown.run();
                terminal.println(server + " is killed");
            }
            default -> trace.fault(server + " is started again", network.cuts());
        }
        return result;
    }

    private void announcePause(String server, boolean isPaused) throws IOException {
        String sentence = server + (isPaused ? " is paused" : " is resumed");
        trace.paused(server, isPaused, sentence);
        terminal.println(sentence);
    }

    private String announce(String sentence) throws IOException {
        trace.fault(sentence, network.cuts());
        terminal.println(sentence);
        return sentence;
    }

    /** Whether a command has ended this process; if not, tells the pages of its end. Waits for a command in progress. */
    synchronized boolean hasEnded(LocalMember server, LocalProcess process) throws IOException {
        if (endedOnPurpose.remove(process)) {
            return true;
        } else if (cluster.state().process(server).equals(Optional.of(process))) {
            trace.stopped(server.name(), "has stopped");
        }
        return false;
    }

    /** The faults of links and clocks that are in force, in words. */
    List<String> faults() {
        return activeFaults().stream().map(ActiveFault::text).toList();
    }

    private List<ActiveFault> activeFaults() {
        var faults = new ArrayList<>(network.faults());
        jumps.forEach((name, by) -> faults.add(new ActiveFault(
                "clock: %s was set by %+d ms".formatted(name, by.toMillis()),
                Map.of("kind", "clock", "server", name, "millis", by.toMillis()))));
        return faults;
    }
}
