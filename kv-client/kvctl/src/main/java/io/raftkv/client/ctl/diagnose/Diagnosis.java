package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import java.util.ArrayList;
import java.util.List;

/** Judges the facts about a cluster. */
public final class Diagnosis {
    private final ClusterFacts facts;

    Diagnosis(ClusterFacts facts) {
        this.facts = facts;
    }

    /**
     * All findings, each of them once.
     *
     * @param maxClientRate the requests per second above which a client that makes most of them counts as a problem
     */
    public List<Finding> findings(long maxClientRate) {
        var findings = new ArrayList<Finding>();
        var availability = new Availability(facts, findings::add);
        // With two bootstraps, members seem to be down, behind or damaged, and the remedies for that could lose data.
        if (availability.checkBootstraps()) {
            findings.add(new Finding(
                    Problem.NOT_CHECKED, "not checked: the members, their keyspaces and their differences", ""));
        } else {
            availability.check();
            new KeyspaceHealth(facts, findings::add).check();
            new Differences(facts, findings::add).check();
        }
        new Certificates(facts, findings::add).check();
        new Resources(facts, findings::add).check();
        new ClientLoad(facts, maxClientRate, findings::add).check();
        new SentBackups(facts, findings::add).check();
        facts.notChecked().forEach(what -> findings.add(new Finding(Problem.NOT_CHECKED, "not checked: " + what, "")));
        return findings.stream().distinct().toList();
    }

    /** What has been examined, in a few words. */
    public String subject() {
        return facts.servers().stream()
                .filter(server -> server.status().isLeader())
                .map(leader -> "cluster "
                        + Long.toHexString(leader.status().header().clusterId()) + " with "
                        + facts.servers().size() + (facts.servers().size() == 1 ? " member" : " members") + ", led by "
                        + facts.name(leader))
                .findFirst()
                .orElse("the cluster");
    }
}
