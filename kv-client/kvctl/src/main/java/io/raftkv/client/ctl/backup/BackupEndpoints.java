package io.raftkv.client.ctl.backup;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.client.internal.Origin;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * What the endpoints of a backup have said when they were asked for their status.
 *
 * @param answering those with the latest data first
 * @param requiringUsers those that have refused, because the client is not logged in
 */
record BackupEndpoints(List<Answer> answering, List<Endpoint> requiringUsers) {
    private static final String NO_USER = "etcdserver: user name is empty";

    record Answer(Endpoint endpoint, MemberStatus status) {
        /** Whether the cluster has found that this member's data differs. */
        boolean isCorrupt() {
            String alarm = "memberID:" + Long.toUnsignedString(status.header().memberId()) + " alarm:CORRUPT";
            return status.errors().stream().anyMatch(error -> error.strip().equals(alarm));
        }
    }

    /** Asks all at once. If only some answer, warns of the others. */
    static BackupEndpoints ask(KvClient client, PrintWriter errors) {
        var asked = client.endpoints().stream().map(client::statusAsync).toList();
        var answering = new ArrayList<Answer>();
        var requiringUsers = new ArrayList<Endpoint>();
        var warnings = new ArrayList<String>();
        for (int i = 0; i < asked.size(); i++) {
            Endpoint endpoint = client.endpoints().get(i);
            try {
                answering.add(new Answer(endpoint, asked.get(i).join()));
            } catch (CompletionException failed) {
                String reason = failed.getCause() instanceof KvException known ? known.getMessage() : failed.toString();
                if (reason.endsWith(NO_USER)) {
                    requiringUsers.add(endpoint);
                } else {
                    warnings.add("WARNING: " + endpoint + " is not compared with the other endpoints: "
                            + ControlCharacters.escape(reason));
                }
            }
        }
        if (!answering.isEmpty()) {
            warnings.forEach(errors::println);
        }
        answering.sort(Comparator.comparingLong(each -> -each.status().raftAppliedIndex()));
        return new BackupEndpoints(answering, requiringUsers);
    }

    /**
     * Words that can follow "because"; empty if nothing shows two clusters.
     *
     * @param origins those of {@link #answering}
     */
    Optional<String> whyNotOneCluster(List<Origin> origins) {
        // A second bootstrap has no users, so a login there yields no token with which to ask the original cluster.
        if (!requiringUsers.isEmpty() && !answering.isEmpty()) {
            return Optional.of(requiringUsers.getFirst() + " requires users and "
                    + answering.getFirst().endpoint() + " does not, so they seem to belong to two clusters");
        }
        return origins.stream()
                .flatMap(one -> origins.stream()
                        .filter(one::differsFrom)
                        .map(other -> one.endpoint() + " and " + other.endpoint()
                                + (one.clusterId() == other.clusterId()
                                        ? " come from two bootstraps"
                                        : " belong to two clusters")))
                .findFirst();
    }
}
