package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.Member;
import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the members with each other: their names, data, versions, flags and clocks. */
record Differences(ClusterFacts facts, Consumer<Finding> findings) {
    private static final double MAX_OFFSET_SECONDS = 1;
    private static final double MAX_DRIFT = 0.1;
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    void check() {
        checkNames();
        checkData();
        checkVersions();
        checkFlags();
        checkClocks(
                "raftkv_peer_clock_offset_seconds",
                MAX_OFFSET_SECONDS,
                offset -> String.format(
                        Locale.ROOT, "is %.1f s %s", Math.abs(offset), offset > 0 ? "ahead of" : "behind"));
        checkClocks(
                "raftkv_peer_clock_drift_ratio",
                MAX_DRIFT,
                drift -> "runs " + Math.round(100 * Math.abs(drift)) + " % " + (drift > 0 ? "faster" : "slower")
                        + " than");
    }

    private void checkNames() {
        facts.members().stream()
                .filter(member -> !member.name().isEmpty())
                .collect(Collectors.groupingBy(Member::name, TreeMap::new, Collectors.toList()))
                .forEach((name, members) -> {
                    if (members.size() > 1) {
                        report(
                                Problem.DUPLICATE_NAME,
                                members.size() + " members have the name " + name + ": "
                                        + members.stream()
                                                .map(member -> Long.toHexString(member.id()) + " at "
                                                        + String.join(",", member.peerUrls()))
                                                .collect(Collectors.joining(" and ")),
                                "remove one with 'kvctl member remove ID', and add it again with its own name and an"
                                        + " empty data directory");
                    }
                });
    }

    /** Hashes are only comparable after the same compaction. */
    private void checkData() {
        var comparable = group(server -> {
            var hash = facts.hashes().get(server.id());
            return hash == null
                    ? ""
                    : hash.compactRevision() + " " + server.status().version();
        });
        for (var servers : comparable.values()) {
            var groups = group(servers, server -> {
                var hash = facts.hashes().get(server.id());
                return hash == null ? "" : "hash " + hash.hash();
            });
            if (groups.size() > 1) {
                report(
                        Problem.DATA_DIFFERS,
                        "the members have different data: " + print(groups),
                        facts.rebuild(0, "start the member that differs from the majority with %s")
                                + ". If no majority agrees, restore a backup");
            }
        }
    }

    /** All versions of raft-kv report the same version of the API, so only the metrics distinguish them. */
    private void checkVersions() {
        var versions = group(server -> build(server, "version"));
        if (versions.size() < 2) {
            versions = group(server -> server.status().version());
        }
        var remedy = "finish the upgrade, one member after another and the leader last";
        if (versions.size() > 1) {
            var oldest = versions.keySet().stream()
                    .min(Comparator.comparing(Differences::numbers, Arrays::compare))
                    .orElseThrow();
            report(
                    Problem.VERSIONS_DIFFER,
                    "the version of " + facts.names(versions.getOrDefault(oldest, List.of())) + " is behind: "
                            + print(versions),
                    remedy);
            return;
        }
        var commits = group(server -> build(server, "commit").replace("unknown", ""));
        var early = facts.servers().stream()
                .filter(server -> !build(server, "version").isEmpty()
                        && build(server, "commit").isEmpty())
                .toList();
        if (!early.isEmpty() && !commits.isEmpty()) {
            report(
                    Problem.VERSIONS_DIFFER,
                    "the version of " + facts.names(early) + " is behind: it is too old to report its commit",
                    remedy);
        } else if (commits.size() > 1) {
            report(
                    Problem.VERSIONS_DIFFER,
                    "the members run versions from different commits: " + print(commits),
                    remedy);
        }
    }

    private static String build(ServerFacts server, String label) {
        return server.metrics().all("raftkv_build_info").stream()
                .map(info -> info.label(label))
                .findFirst()
                .orElse("");
    }

    /** The numbers of a version, and a last one that puts {@code 1.0-SNAPSHOT} before {@code 1.0}. */
    private static BigInteger[] numbers(String version) {
        var parts = version.split("-", 2);
        var numbers = new ArrayList<BigInteger>();
        NUMBER.matcher(parts[0]).results().forEach(number -> numbers.add(new BigInteger(number.group())));
        numbers.add(BigInteger.valueOf(parts.length == 1 ? 0 : -1));
        return numbers.toArray(BigInteger[]::new);
    }

    private void checkFlags() {
        var flags = new TreeMap<String, Map<String, List<ServerFacts>>>();
        for (var server : facts.servers()) {
            for (var setting : server.metrics().all("raftkv_setting_info")) {
                flags.computeIfAbsent(setting.label("flag"), flag -> new LinkedHashMap<>())
                        .computeIfAbsent(setting.label("value"), value -> new ArrayList<>())
                        .add(server);
            }
        }
        flags.forEach((flag, values) -> {
            if (values.size() > 1) {
                report(
                        Problem.FLAGS_DIFFER,
                        "--" + flag + " differs: " + print(values),
                        "give it the same value on all members, and restart them one after another");
            }
        });
    }

    /** Both sides of a difference report it. The wrong clock is the one that differs from the most others. */
    private void checkClocks(String metric, double limit, DoubleFunction<String> words) {
        var complaints = new HashMap<Long, List<ServerFacts>>();
        for (var member : facts.members()) {
            complaints.put(
                    member.id(),
                    facts.servers().stream()
                            .filter(server -> Math.abs(about(member, server, metric)) > limit)
                            .toList());
        }
        int most = complaints.values().stream().mapToInt(List::size).max().orElse(0);
        for (var member : facts.members()) {
            var witnesses = complaints.getOrDefault(member.id(), List.of());
            if (most > 0 && witnesses.size() == most) {
                report(
                        Problem.CLOCK,
                        "the clock of " + facts.name(member.id()) + " "
                                + words.apply(about(member, witnesses.getFirst(), metric)) + " that of "
                                + facts.names(witnesses),
                        "synchronize the clocks with NTP; leases, tokens and certificates depend on them");
            }
        }
    }

    private static double about(Member member, ServerFacts witness, String metric) {
        return witness.metrics().where("peer", Long.toHexString(member.id())).value(metric);
    }

    private Map<String, List<ServerFacts>> group(Function<ServerFacts, String> property) {
        return group(facts.servers(), property);
    }

    /** Leaves out the servers whose property is empty, which means unknown. */
    private static Map<String, List<ServerFacts>> group(
            List<ServerFacts> servers, Function<ServerFacts, String> property) {
        return servers.stream()
                .filter(server -> !property.apply(server).isEmpty())
                .collect(Collectors.groupingBy(property, LinkedHashMap::new, Collectors.toList()));
    }

    /** The smallest group first. */
    private String print(Map<String, List<ServerFacts>> groups) {
        return groups.entrySet().stream()
                .sorted(Comparator.comparingInt(group -> group.getValue().size()))
                .map(group -> group.getKey() + " on " + facts.names(group.getValue()))
                .collect(Collectors.joining("; "));
    }

    private void report(Problem problem, String cause, String remedy) {
        findings.accept(new Finding(problem, cause, remedy));
    }
}
