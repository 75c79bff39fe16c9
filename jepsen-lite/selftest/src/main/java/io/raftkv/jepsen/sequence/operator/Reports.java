package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.operator.Operator.DEFAULT;

import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KvClient;
import io.raftkv.client.Member;
import io.raftkv.jepsen.sequence.CommandResult;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Compares the output of the commands for status and diagnosis with the cluster. */
record Reports(Operator operator, KvCluster cluster) {

    /** The steps cause many elections, and the tester's own disk may be nearly full. */
    private static final Set<String> IGNORED = Set.of("leader_changes", "little_space");

    static void requireText(String what, String output, String pattern) {
        boolean isFound = Pattern.compile(pattern).matcher(output).find();
        require(isFound, what + "\n  expected: a text with " + pattern + "\n  seen: " + output);
    }

    /** Requires exactly these problems in the JSON of {@code diagnose}, and this text. */
    static void requireProblems(CommandResult result, String text, String... problems) {
        var findings =
                Pattern.compile("\"(?:critical|warning)\",\"problem\":\"(\\w+)").matcher(result.out());
        var seen = new TreeSet<>(findings.results().map(it -> it.group(1)).toList());
        String output = result.require(seen.isEmpty() ? 0 : 1);
        seen.removeAll(IGNORED);
        requireEqual("the problems in " + result.command() + ": " + output, seen, Set.of(problems));
        requireText(result.command(), output, text);
    }

    void awaitDiagnosis(String text, String... problems) {
        VirtualTime.sleep(Duration.ofSeconds(3)); // servers need time to notice, and each attempt is expensive
        var words = Operator.words("diagnose --output=json --interval=1s --command-timeout=2s");
        eventually(() -> requireProblems(cluster.kvctl(cluster.running(), "", words), text, problems));
    }

    /** Waits until the running servers are the voters, and each keyspace has its settings and replicas. */
    void awaitReady() {
        Consumer<KvClient> check = client -> {
            var roles = client.memberList().members().stream().map(Member::role);
            var voters = Collections.nCopies(cluster.running().size(), Member.Role.VOTER);
            requireEqual("the roles of the members", roles.toList(), voters);
            for (var keyspace : client.keyspaces().status().keyspaces()) {
                requireEqual("the condition of " + keyspace, keyspace.condition(), KeyspaceList.Condition.READY);
            }
            var obstacles = client.keyspaces().obstaclesToStop("n" + Collections.min(cluster.running()), true);
            requireEqual("the obstacles to a restart", obstacles, List.of());
        };
        operator.use(DEFAULT, client -> eventually(() -> check.accept(client)));
        awaitRows(
                "member list",
                n -> "%s, started, n%d, %s, %s, false"
                        .formatted(operator.id(n), n, cluster.peerUrl(n), cluster.clientUrl(n)));
        String machine = "n" + cluster.running().toString().replaceAll("[, ]", "");
        var rows = new ArrayList<String>();
        operator.settings.forEach((name, it) -> rows.add("%s, ready, %s,( %2$s){%d}, %d MB, %d/s, %3$d"
                .formatted(name, machine, it.replicas(), it.quotaMegabytes(), it.rate())));
        awaitRows("keyspace list", rows);
    }

    /** Checks the reports about a healthy cluster. */
    void checkStatus() {
        String keyspace = operator.run.pick(List.copyOf(operator.models.keySet()));
        awaitRows("endpoint health --cluster --keyspace=" + keyspace, it -> cluster.endpoint(it) + " is healthy.*");
        long revision = operator.model(keyspace).revision;
        operator.use(keyspace, client -> {
            String rest = ", " + client.hashKv(client.endpoints().getFirst(), 0).hash() + ", " + revision;
            awaitRows("endpoint hashkv --keyspace=" + keyspace, it -> cluster.endpoint(it) + rest);
        });
        int leader = cluster.leader();
        for (String command : List.of("endpoint status", "status -w simple")) {
            awaitRows(
                    command,
                    it -> "%s, %s, .*B, %b, false, \\d+, (\\d+), \\1, (, , false)?"
                            .formatted(cluster.endpoint(it), operator.id(it), it == leader));
        }
        awaitDiagnosis("");
    }

    private void awaitRows(String command, Function<Integer, String> patternOfServer) {
        awaitRows(command, cluster.running().stream().map(patternOfServer).toList());
    }

    /** Waits until a command prints one line for each regular expression, in any order. */
    void awaitRows(String command, List<String> patterns) {
        eventually(() -> {
            var lines = operator.kvctl(0, command).lines().toList();
            var missing = patterns.stream().filter(row -> lines.stream().noneMatch(line -> line.matches(row)));
            requireEqual("the lines that kvctl " + command + " lacks in " + lines, missing.toList(), List.of());
            requireEqual("the number of lines of kvctl " + command + ": " + lines, lines.size(), patterns.size());
        });
    }
}
