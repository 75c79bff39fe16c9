package io.raftkv.jepsen.lesson.transaction;

import io.raftkv.jepsen.lesson.Client;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The coordinator of two-phase commit. A transaction is decided as soon as the decision is in the coordinator's log. At
 * that moment, no participant knows it.
 */
public final class Coordinator {

    private final Client client;

    /** The decisions, on the coordinator's disk: they survive its crash. */
    private final Map<String, Boolean> log = new LinkedHashMap<>();

    /** @param client sends the messages of the coordinator */
    public Coordinator(Client client) {
        this.client = client;
    }

    /** Changes all accounts or none. Returns whether the transaction was committed. */
    public boolean run(String transaction, List<Participant> participants) {
        boolean commits = participants.stream().allMatch(one -> one.prepare(client, transaction));
        log.put(transaction, commits);
        finish(transaction, participants);
        return commits;
    }

    /**
     * Tells all participants the decision; also after a crash. If the log has none, no participant was told to commit, so
     * the transaction is aborted.
     */
    public void finish(String transaction, List<Participant> participants) {
        boolean commits = log.getOrDefault(transaction, false);
        participants.forEach(one -> one.finish(client, transaction, commits));
    }
}
