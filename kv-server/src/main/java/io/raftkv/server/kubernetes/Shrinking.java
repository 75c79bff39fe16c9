package io.raftkv.server.kubernetes;

import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.proto.MembersAnswer;
import io.raftkv.server.proto.PeerMember;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Removes the members whose pods a StatefulSet no longer has. Several pods can do this at the same time. Members whose
 * peer URL is not that of a pod of this set stay.
 *
 * @param statefulSet the name of the set
 * @param domain the scheme and port of all peer URLs, and the part of their host after the name of the pod
 * @param out receives a line for each removed member
 */
record Shrinking(String statefulSet, Url domain, PeerClient peers, PrintWriter out) {

    /** How many servers are asked at most: enough to find a running member, however large the set is. */
    private static final int MAX_ASKED = 9;

    /** The result of an attempt. */
    enum Progress {
        /** The cluster has no member without a pod. */
        DONE,
        /** A member was removed, and there may be more. */
        REMOVED_ONE,
        /** The replicas of a member are being moved to the others, before it is removed. */
        DRAINING,
        /** No remaining member has an answer that a majority has confirmed. */
        NO_MAJORITY
    }

    /**
     * Removes at most one member.
     *
     * @param replicas how many pods the set should have. With 0, the cluster is only stopped, and keeps its members
     * @throws PeerClient.NoAnswerException if the cluster did not remove the member
     */
    Progress attempt(int replicas) throws PeerClient.NoAnswerException {
        if (replicas == 0) {
            return Progress.DONE;
        }
        var remaining = IntStream.range(0, Math.min(replicas, MAX_ASKED))
                .mapToObj(this::url)
                .toList();
        var answered =
                peers.confirmedSurvey(remaining).entrySet().stream().findFirst().orElse(null);
        if (answered == null) {
            return Progress.NO_MAJORITY;
        }
        var surplus = surplus(answered.getValue(), replicas);
        if (surplus.isEmpty()) {
            return Progress.DONE;
        }
        // Members that are down go first, because the majority may need the others until then. All pods choose the
        // same order, so the pod that ends last is still there to remove the others.
        var running = peers
                .survey(surplus.stream().map(member -> url(ordinal(member))).toList())
                .values()
                .stream()
                .map(MembersAnswer::getMemberId)
                .toList();
        var next = surplus.stream()
                .filter(member -> !running.contains(member.getId()))
                .findFirst()
                .orElse(surplus.getFirst());
        if (!peers.dismiss(answered.getKey(), answered.getValue().getClusterId(), next.getId())) {
            return Progress.DRAINING;
        }
        out.println("Member " + Long.toHexString(next.getId()) + " of pod " + statefulSet + "-" + ordinal(next)
                + " removed");
        return Progress.REMOVED_ONE;
    }

    /** Why a pod of this set must not be restarted now. None if its server does not run, or cannot reach a majority anyway. */
    List<String> obstaclesToRestart(int ordinal) throws PeerClient.NoAnswerException {
        var own = peers.confirmedSurvey(List.of(url(ordinal))).get(url(ordinal));
        return own == null ? List.of() : peers.obstaclesToRestart(url(ordinal), own.getMemberId());
    }

    /** The number of a pod of this set; empty for any other name. */
    OptionalInt ordinal(String pod) {
        var name = Pattern.compile(Pattern.quote(statefulSet) + "-([0-9]{1,9})").matcher(pod);
        return name.matches() ? OptionalInt.of(Integer.parseInt(name.group(1))) : OptionalInt.empty();
    }

    /** The highest first. */
    List<PeerMember> surplus(MembersAnswer answer, int replicas) {
        return answer.getMembersList().stream()
                .filter(member -> ordinal(member) >= replicas)
                .sorted(Comparator.<PeerMember>comparingInt(this::ordinal).reversed())
                .toList();
    }

    /** Returns -1 for a member outside of this set. */
    private int ordinal(PeerMember member) {
        var url = String.join(",", member.getPeerUrlsList());
        int ordinal = ordinal(url.replaceFirst("^https?://([^.]*).*", "$1")).orElse(-1);
        return ordinal >= 0 && url.equals(url(ordinal).toString()) ? ordinal : -1;
    }

    private Url url(int ordinal) {
        return new Url(domain.scheme(), statefulSet + "-" + ordinal + "." + domain.host(), domain.port());
    }
}
