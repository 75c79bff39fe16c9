package io.raftkv.client.ctl.apply;

import io.raftkv.client.Member;
import io.raftkv.client.ctl.apply.Declaration.Server;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps to the declared members. A member is known by its peer URLs, because it has no name until it has started. No
 * voter is removed before all declared ones vote, so the cluster never has fewer copies than at the start or at the end.
 */
final class MemberPlan {

    /** The members of a cluster. The methods fail like requests. */
    interface Members {
        List<Member> list();

        /** The ids of those among {@code members} that answer. */
        Set<Long> answering(List<Member> members);

        /** Adds a member. One that is to vote does so when it has caught up. */
        void add(List<String> peerUrls, Member.Role role);

        void promote(long id);

        void remove(long id);
    }

    /** The whole plan if the file and the cluster have no member in common. */
    static final PlannedChange OTHER_CLUSTER =
            PlannedChange.byHand("no member of this cluster has a peer URL of the file; check"
                    + " --endpoints, or keep one of the present members until the new ones have joined");

    private final Members cluster;
    private final List<Server> declared;
    private final Map<Server, Member> found = new LinkedHashMap<>();
    private final List<Member> surplus;

    private MemberPlan(List<Server> declared, Members cluster) {
        this.cluster = cluster;
        this.declared = declared;
        this.surplus = new ArrayList<>(cluster.list());
        // A request whose answer was lost may have added a member twice. The one that a server has become stays.
        surplus.sort(Comparator.comparing(member -> member.name().isEmpty()));
        for (Server server : declared) {
            surplus.stream()
                    .filter(member -> !Collections.disjoint(urlsOf(member), server.peerUrls()))
                    .findFirst()
                    .ifPresent(member -> {
                        found.put(server, member);
                        surplus.remove(member);
                    });
        }
    }

    static List<PlannedChange> of(List<Server> declared, Members cluster) {
        var plan = new MemberPlan(declared, cluster);
        var conflicts = plan.conflicts();
        return conflicts.isEmpty() ? plan.steps() : conflicts;
    }

    /** A URL in the form in which two are compared. */
    static String canonical(String url) {
        return url.strip().toLowerCase(Locale.ROOT).replaceFirst("/$", "");
    }

    /** With any of these, the file may be mistaken, so no member is changed. */
    private List<PlannedChange> conflicts() {
        if (found.isEmpty()) {
            return List.of(OTHER_CLUSTER);
        }
        var conflicts = new ArrayList<PlannedChange>();
        for (Server server : declared) {
            Member member = found.get(server);
            if (member == null) {
                surplus.stream()
                        .filter(other -> other.name().equals(server.name()))
                        .forEach(other -> conflicts.add(moved(server, other)));
            } else if (!urlsOf(member).equals(Set.copyOf(server.peerUrls()))) {
                conflicts.add(moved(server, member));
            } else if (!member.name().isEmpty() && !member.name().equals(server.name())) {
                conflicts.add(PlannedChange.byHand("the member at " + text(server.peerUrls()) + " is named "
                        + member.name() + ", not " + server.name() + "; correct the file or its --name"));
            } else if (member.role() == Member.Role.VOTER && server.role() == Member.Role.LEARNER) {
                conflicts.add(PlannedChange.byHand(server.name()
                        + " votes, and cannot become a learner; remove it, and add it again without data"));
            }
        }
        return List.copyOf(conflicts);
    }

    private static PlannedChange moved(Server server, Member member) {
        return PlannedChange.byHand(
                server.name() + " is at " + text(member.peerUrls()) + "; if it has moved, run 'kvctl member update "
                        + Long.toHexString(member.id()) + " --peer-urls=" + text(server.peerUrls())
                        + "'; to replace it, give the new member another name");
    }

    private List<PlannedChange> steps() {
        var steps = new ArrayList<PlannedChange>();
        surplus(Member.Role.LEARNER).forEach(member -> steps.add(remove(member)));
        for (Server server : declared) {
            if (!found.containsKey(server)) {
                steps.add(PlannedChange.decisive(
                        "add " + (server.role() == Member.Role.LEARNER ? "learner " : "member ") + server.name()
                                + " at " + text(server.peerUrls()),
                        () -> cluster.add(server.peerUrls(), server.role())));
            }
        }
        found.forEach((server, member) -> {
            if (!member.name().isEmpty() && member.role() != server.role()) {
                steps.add(PlannedChange.decisive("promote " + server.name(), () -> cluster.promote(member.id())));
            }
        });
        for (Server server : declared) {
            Member member = found.get(server);
            if (member == null
                    || (member.name().isEmpty() && member.clientUrls().isEmpty())) {
                steps.add(PlannedChange.waitFor(server.name() + " to start, with an empty data directory and --name="
                        + server.name() + " --initial-advertise-peer-urls=" + text(server.peerUrls())
                        + " --listen-peer-urls=" + text(server.peerUrls())
                        + " --initial-cluster-state=existing --initial-cluster=" + initialCluster()));
            }
        }
        steps.addAll(removalsOfVoters());
        return steps;
    }

    /**
     * The steps that remove surplus voters. Voters that are down are removed first, because the majority may need the running
     * ones until then.
     */
    private List<PlannedChange> removalsOfVoters() {
        var voters = surplus(Member.Role.VOTER);
        Set<Long> answering = voters.size() > 1 ? cluster.answering(voters) : Set.of();
        return voters.stream()
                .sorted(Comparator.comparing((Member member) -> answering.contains(member.id()))
                        .thenComparing(Member::name, Comparator.reverseOrder()))
                .map(this::remove)
                .toList();
    }

    private List<Member> surplus(Member.Role role) {
        return surplus.stream().filter(member -> member.role() == role).toList();
    }

    private PlannedChange remove(Member member) {
        String name = member.name().isEmpty() ? "" : member.name() + " ";
        return PlannedChange.decisive(
                "remove member " + name + "(" + Long.toHexString(member.id()) + ") at " + text(member.peerUrls()),
                () -> cluster.remove(member.id()));
    }

    private String initialCluster() {
        var leaving = surplus(Member.Role.VOTER).stream()
                .map(member -> new Server(member.name(), member.peerUrls(), member.role()));
        return Stream.concat(declared.stream(), leaving)
                .flatMap(server -> server.peerUrls().stream().map(url -> server.name() + "=" + url))
                .collect(Collectors.joining(","));
    }

    private static Set<String> urlsOf(Member member) {
        return member.peerUrls().stream().map(MemberPlan::canonical).collect(Collectors.toSet());
    }

    private static String text(List<String> urls) {
        return String.join(",", urls);
    }
}
