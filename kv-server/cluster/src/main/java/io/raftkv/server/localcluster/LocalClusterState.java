package io.raftkv.server.localcluster;

import io.raftkv.server.config.StartRefusedException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers of a local cluster and their processes.
 *
 * @param members ordered by number
 * @param processes the processes by server name. A server that was stopped on purpose or never started has none; a
 *     server that died keeps its entry
 */
record LocalClusterState(List<LocalMember> members, Map<String, LocalProcess> processes) {

    LocalClusterState {
        members = List.copyOf(members);
        processes = Map.copyOf(processes);
    }

    /** None of these servers is running. */
    static LocalClusterState stopped(List<LocalMember> members) {
        return new LocalClusterState(members, Map.of());
    }

    /** All of these servers are running in this JVM. */
    static LocalClusterState inThisProcess(List<LocalMember> members) {
        var self = LocalProcess.of(ProcessHandle.current());
        return new LocalClusterState(
                members, members.stream().collect(Collectors.toMap(LocalMember::name, member -> self)));
    }

    /** Whether another server runs in the same process, so that they can only be stopped together. */
    boolean sharesProcess(LocalMember member) {
        return process(member)
                .map(process -> Collections.frequency(processes.values(), process) > 1)
                .orElse(false);
    }

    Optional<LocalProcess> process(LocalMember member) {
        return Optional.ofNullable(processes.get(member.name()));
    }

    boolean isAlive(LocalMember member) {
        return process(member).map(LocalProcess::isAlive).orElse(false);
    }

    boolean isPaused(LocalMember member) {
        return process(member).map(LocalProcess::isPaused).orElse(false);
    }

    /** The servers that run and are not paused. */
    List<LocalMember> active() {
        return members.stream()
                .filter(member -> isAlive(member) && !isPaused(member))
                .toList();
    }

    /** The server may be a new one. */
    LocalClusterState with(LocalMember member, LocalProcess process) {
        var changed = new TreeMap<>(processes);
        changed.put(member.name(), process);
        var all = Stream.concat(members.stream(), Stream.of(member))
                .distinct()
                .sorted(Comparator.comparingInt(LocalMember::number));
        return new LocalClusterState(all.toList(), changed);
    }

    LocalClusterState without(LocalMember member) {
        var changed = new TreeMap<>(processes);
        changed.remove(member.name());
        return new LocalClusterState(
                members.stream().filter(other -> !other.equals(member)).toList(), changed);
    }

    /**
     * The server with this name, {@code n2}, or number, {@code 2}.
     *
     * @throws StartRefusedException if there is none
     */
    LocalMember member(String name) {
        return members.stream()
                .filter(member -> member.name().equals(name) || member.name().equals("n" + name))
                .findFirst()
                .orElseThrow(() -> new StartRefusedException("there is no server '" + name + "', only "
                        + String.join(
                                ", ", members.stream().map(LocalMember::name).toList()) + ", leader or follower"));
    }

    /** The URLs of all servers, separated by commas. */
    String clientUrls() {
        return members.stream().map(LocalMember::clientUrl).collect(Collectors.joining(","));
    }
}
