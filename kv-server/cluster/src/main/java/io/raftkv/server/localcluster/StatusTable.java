package io.raftkv.server.localcluster;

import com.google.gson.Gson;
import io.raftkv.server.observe.JsonString;
import io.raftkv.server.proto.PeerMember;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the status of a local cluster's servers. */
final class StatusTable {

    private static final String ROW = "%-5s %-8s %-8s %-17s %-9s %6s %10s %10s %10s %10s%n";

    private StatusTable() {}

    /** The table, and below it what to do about servers that have died. */
    static String text(ProcessCluster cluster) {
        var list = new Membership(cluster).refresh();
        var state = cluster.state();
        var statuses = cluster.statuses();
        var text = new StringWriter();
        var out = new PrintWriter(text);
        out.printf(ROW, "NAME", "PROCESS", "PID", "ENDPOINT", "ROLE", "TERM", "APPLIED", "DB SIZE", "LAST", "COMMIT");
        for (var member : state.members()) {
            var status = statuses.get(member);
            out.printf(
                    ROW,
                    member.name(),
                    process(state, member),
                    state.process(member)
                            .map(process -> Long.toString(process.pid()))
                            .orElse("-"),
                    member.endpoint(),
                    role(status, list, member),
                    status == null ? "-" : Long.toString(status.term()),
                    status == null ? "-" : Long.toString(status.appliedIndex()),
                    status == null ? "-" : Long.toString(status.dbBytes()),
                    status == null ? "-" : Long.toString(status.lastIndex()),
                    status == null ? "-" : Long.toString(status.commitIndex()));
        }
        var outside = list.outside(state.members());
        for (var member : outside) {
            String role = member.getLearner() ? "learner" : "voter";
            out.printf(ROW, MemberList.nameOf(member), "outside", "-", "-", role, "-", "-", "-", "-", "-");
        }
        outside.forEach(
                member -> out.println(MemberList.nameOf(member) + " at " + String.join(",", member.getPeerUrlsList())
                        + (member.getStarted() ? " was not started by this command" : " has never started")
                        + "; remove it with: " + cluster.command("remove " + MemberList.nameOf(member))));
        state.members().stream()
                .filter(member -> process(state, member).equals("dead"))
                .forEach(member -> out.println(member.name() + " is down; " + cluster.adviceAfterDeath(member)));
        return text.toString().strip();
    }

    static String process(LocalClusterState state, LocalMember member) {
        var process = state.process(member);
        if (process.isEmpty()) {
            return "stopped";
        }
        if (!process.get().isAlive()) {
            return "dead";
        }
        return process.get().isPaused() ? "paused" : "running";
    }

    private static String role(@Nullable LocalStatus status, MemberList list, LocalMember server) {
        if (list.lacks(server)) {
            return "no member";
        } else if (status == null) {
            return "no answer";
        } else if (list.find(server).filter(PeerMember::getLearner).isPresent()) {
            return "learner";
        }
        if (status.isLeader()) {
            return "leader";
        }
        return status.hasLeader() ? "follower" : "no leader";
    }

    private static String members(MemberList list, LocalClusterState state) {
        var outside = list.outside(state.members());
        return new Gson()
                .toJson(list.members().stream()
                        .sorted(Comparator.comparing(MemberList::nameOf))
                        .map(member -> new TreeMap<>(Map.of(
                                "name",
                                MemberList.nameOf(member),
                                "learner",
                                member.getLearner(),
                                "outside",
                                outside.contains(member))))
                        .toList());
    }

    /**
     * For programs. A server that does not answer has the term 0.
     *
     * @param faults those of links and clocks, one in each line
     * @param active the same with their fields
     */
    static String json(ProcessCluster cluster, String faults, List<ActiveFault> active) {
        var list = new Membership(cluster).refresh();
        var state = cluster.state();
        var statuses = cluster.statuses();
        var objects = new ArrayList<Map<String, ?>>();
        active.forEach(fault -> objects.add(new TreeMap<>(fault.fields())));
        for (LocalMember member : state.members()) {
            String process = process(state, member);
            if (process.equals("dead") || process.equals("paused")) {
                objects.add(new TreeMap<>(Map.of("kind", process, "server", member.name())));
            }
        }
        String quoted = faults.lines()
                .map(fault -> '"' + JsonString.escape(fault) + '"')
                .collect(Collectors.joining(","));
        return state.members().stream()
                .map(member -> {
                    LocalStatus status = statuses.get(member);
                    return String.format(
                            Locale.ROOT,
                            "{\"name\":\"%s\",\"endpoint\":\"%s\",\"running\":%b,\"paused\":%b,\"leader\":%b,\"term\":%d}",
                            JsonString.escape(member.name()),
                            member.clientUrl(),
                            state.isAlive(member),
                            state.isPaused(member),
                            status != null && status.isLeader(),
                            status == null ? 0 : status.term());
                })
                .collect(Collectors.joining(
                        ",",
                        "{\"servers\":[",
                        "],\"members\":" + members(list, state) + ",\"faults\":[" + quoted + "],\"activeFaults\":"
                                + new Gson().toJson(objects) + "}"));
    }
}
