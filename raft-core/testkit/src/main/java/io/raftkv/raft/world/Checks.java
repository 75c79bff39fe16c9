package io.raftkv.raft.world;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.core.SnapshotMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports each step in a {@link World} to {@link Figure3}. Also checks what only a view of all messages and disks shows:
 * a server votes once in a term, it uses the configuration in its log, and a refused request never takes effect.
 */
final class Checks {

    private record Vote(long voter, long term) {}

    private record Request(long proposer, long number) {}

    private final Figure3 figure3 = new Figure3();
    private final Map<Vote, Long> votes = new HashMap<>();
    private final Set<Request> storedRequests = new HashSet<>();
    private final Set<Request> refusedRequests = new HashSet<>();
    private final Map<Long, Long> checkedCommitIndex = new HashMap<>();

    /** The configuration as of each committed index, from index 0. */
    private final List<Configuration> configurations = new ArrayList<>(List.of(Configuration.NONE));

    long committedCount() {
        return figure3.committedCount();
    }

    /** A server has restarted: its commit index may be lower than it was. */
    void restarted(ModelServer server) {
        checkedCommitIndex.put(server.id(), 0L);
        checkCommitted(server);
    }

    /**
     * Checks a server after a step. Its writes have been carried out.
     *
     * @param ledTerm the term that it led before the step, 0 for none
     */
    void check(ModelServer server, long ledTerm, Effects effects) {
        Raft raft = server.raft();
        if (raft.isLeader()) {
            figure3.leads(server.id(), raft.currentTerm());
        }
        boolean stillLeads = ledTerm != 0 && raft.isLeader() && raft.currentTerm() == ledTerm;
        for (Effects.Write write : effects.writes()) {
            if (write instanceof Effects.Write.Append(var appended)) {
                appended.forEach(entry -> checkStored(server, entry));
            } else if (stillLeads && write instanceof Effects.Write.Truncate(long fromIndex)) {
                figure3.deletes(server.id(), ledTerm, fromIndex);
            } else if (stillLeads && write instanceof Effects.Write.Reset) {
                figure3.deletes(server.id(), ledTerm, 1);
            }
        }
        checkCommitted(server);
        if (!effects.writes().isEmpty()) {
            checkConfiguration(server);
        }
        if (raft.isLeader() && !stillLeads) {
            figure3.elected(server.id(), raft.currentTerm(), server.written()::covers);
        }
        effects.refusals().forEach(refused -> checkRefusal(raft.self(), refused));
    }

    /**
     * A message is sent. Checks what Election Safety relies on: a server votes only once in a term, whatever it has lost
     * in a crash.
     */
    void sent(Message message) {
        if (message instanceof RequestVoteResponse response && response.voteGranted()) {
            Long other = votes.putIfAbsent(new Vote(response.from(), response.term()), response.to());
            GuaranteeBroken.unless(
                    other == null || other == response.to(),
                    "Election Safety",
                    "server " + response.from() + " votes twice in term " + response.term() + ": for " + other
                            + " and for " + response.to());
        }
    }

    private void checkStored(ModelServer server, LogEntry entry) {
        ModelDisk written = server.written();
        long before = entry.index() - 1;
        if (before >= written.startIndex() && before <= written.lastIndex()) {
            figure3.stores(server.id(), entry, written.position(before));
        } else {
            figure3.compareContent(server.id(), entry); // the same step has removed it again
        }
        var request = new Request(entry.proposer(), entry.proposal());
        storedRequests.add(request);
        if (refusedRequests.contains(request)) {
            throw new GuaranteeBroken(
                    "Refusal", "server " + server.id() + " stores " + Figure3.describe(entry) + ", which was refused");
        }
    }

    private void checkCommitted(ModelServer server) {
        ModelDisk written = server.written();
        long commitIndex = server.raft().log().commitIndex();
        long checked = checkedCommitIndex.getOrDefault(server.id(), 0L);
        if (commitIndex < checked) {
            throw new GuaranteeBroken(
                    "State Machine Safety",
                    "server " + server.id() + " lowers its commitIndex from " + checked + " to " + commitIndex);
        }
        if (checked < written.startIndex()) {
            checkSnapshot(server, written.snapshot());
        }
        for (long index = Math.max(checked, written.startIndex()) + 1; index <= commitIndex; index++) {
            LogEntry entry = written.entry(index);
            figure3.commitsOnce(server.id(), server.raft().currentTerm(), entry);
            if (index == configurations.size()) {
                Configuration before = index == 1 ? server.firstConfiguration() : configurations.getLast();
                configurations.add(after(entry, before));
            }
        }
        checkedCommitIndex.put(server.id(), commitIndex);
    }

    private void checkSnapshot(ModelServer server, SnapshotMetadata snapshot) {
        figure3.hasSnapshot(server.id(), snapshot.lastIncluded());
        figure3.commits(server.id(), server.raft().currentTerm(), snapshot.lastIncluded());
        Configuration then = configurations.get((int) snapshot.lastIncluded().index());
        GuaranteeBroken.unless(
                snapshot.configuration().equals(then),
                "State Machine Safety",
                "server " + server.id() + " has " + snapshot + ", but the configuration then was " + then);
    }

    /** The configuration in force is the latest one in the log, whatever was truncated or replaced (P 6). */
    private static void checkConfiguration(ModelServer server) {
        ModelDisk written = server.written();
        Configuration latest = written.startIndex() == 0
                ? server.firstConfiguration()
                : written.snapshot().configuration();
        for (LogEntry entry : written.log()) {
            latest = after(entry, latest);
        }
        Configuration used = server.raft().configuration();
        if (!used.equals(latest)) {
            throw new GuaranteeBroken(
                    "Configuration", "server " + server.id() + " uses " + used + ", but its log says " + latest);
        }
    }

    private static Configuration after(LogEntry entry, Configuration before) {
        return entry.type() == EntryType.CONFIGURATION ? Configuration.decode(entry.payload()) : before;
    }

    /** A refused request has had no effect and never will. */
    private void checkRefusal(long server, Effects.Refused refused) {
        if (refused instanceof Effects.Refused.ProposalRefused(long number, Refusal why)) {
            var request = new Request(server, number);
            refusedRequests.add(request);
            GuaranteeBroken.unless(
                    !storedRequests.contains(request),
                    "Refusal",
                    "server " + server + " refuses request " + number + " as " + why + ", but it is in a log");
        }
    }
}
