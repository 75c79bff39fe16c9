package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.node.status.ObservedCore;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.transport.RoutedMessage.Idle;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an idle group stops its timers (quiesces). The heartbeats of the hosts then stand in for the group's own.
 *
 * <p>A node is <em>idle</em> if its whole log is committed and it has had no work for an election timeout. Its host
 * says so in each heartbeat, with the node's term, leader and last index. A node <em>quiesces</em>, with no timer set, only
 * while these heartbeats agree with it:
 *
 * <ul>
 *   <li>a follower, while its leader is idle in the same state;
 *   <li>a leader, while a majority is idle in the same state, and the hosts of all other members are silent.
 * </ul>
 *
 * <p>The node wakes when a heartbeat says anything else or is missing, so no message has to arrive to wake it. The core
 * then receives the messages that the last heartbeats stood for, and continues as if it had never quiesced. These are
 * messages that the peers could have sent. They belong to round 0, so they confirm no read and extend no lease.
 */
public final class Quiescence implements Pacing {

    private final Host host;
    private final Raft raft;
    private final ObservedCore core;

    /** The peers whose heartbeats let this node quiesce. */
    private final List<Long> idlePeers = new ArrayList<>();

    private long lastWork;
    private @Nullable Idle announced;

    public Quiescence(Host host, Raft raft, ObservedCore core, long now) {
        this.host = host;
        this.raft = raft;
        this.core = core;
        this.lastWork = now;
    }

    /** Must be called at the start of each turn, before any other step. */
    @Override
    public void beginTurn(long now) {
        if (idlePeers.isEmpty()) {
            return;
        }
        idlePeers.sort((one, other) -> Long.compare(host.lastHeard(one), host.lastHeard(other)));
        for (long peer : idlePeers) {
            core.step(Math.min(now, host.lastHeard(peer)), new Input.MessageReceived(heartbeatOf(peer)));
        }
        idlePeers.clear();
    }

    private Message heartbeatOf(long peer) {
        var last = raft.log().last();
        return raft.isLeader()
                ? new Accepted(peer, raft.self(), raft.currentTerm(), 0, last.index())
                : new AppendEntries(peer, raft.self(), raft.currentTerm(), last, List.of(), last.index(), 0);
    }

    /** Notes an input of the core. Everything but timers, heartbeats and acknowledgements is work. */
    @Override
    public void notice(Input input, long now) {
        boolean isRoutine = switch (input) {
            case Input.Tick _ -> true;
            case Input.MessageReceived(Accepted ignored) -> true;
            case Input.MessageReceived(AppendEntries request) ->
                request.entries().isEmpty();
            default -> false;
        };
        if (!isRoutine) {
            lastWork = now;
        }
    }

    /**
     * Whether the node quiesces after this turn. Also tells the host whether it is idle.
     *
     * @param isBusy whether a request or a write is unfinished, the node waits for free disk space, or it withholds an
     *     acknowledgement, which its host's heartbeat would otherwise stand for
     */
    @Override
    public boolean quiesces(long now, boolean isBusy) {
        Idle idle = isBusy ? null : idle(now);
        if (!Objects.equals(idle, announced)) {
            announced = idle;
            host.announce(idle);
        }
        boolean quiesces = idle != null && (raft.isLeader() ? followersAgree(idle) : agrees(raft.leader(), idle));
        if (!quiesces) {
            idlePeers.clear();
        }
        return quiesces;
    }

    private @Nullable Idle idle(long now) {
        var members = raft.configuration();
        boolean isIdle = now - lastWork >= raft.config().electionTimeout().toNanos()
                && raft.leader() != 0
                && raft.log().commitIndex() == raft.log().lastIndex()
                && !raft.isHandingOver()
                && !members.isJoint()
                && members.joining().isEmpty();
        return isIdle
                ? new Idle(
                        host.group(),
                        raft.self(),
                        raft.currentTerm(),
                        raft.leader(),
                        raft.log().lastIndex())
                : null;
    }

    private boolean followersAgree(Idle idle) {
        for (long member : raft.configuration().members()) {
            if (member != raft.self() && !agrees(member, idle) && host.recentHeartbeat(member) != null) {
                return false;
            }
        }
        return raft.configuration().isMajority(member -> member == raft.self() || idlePeers.contains(member));
    }

    /** Whether a peer is idle in the same state. If so, it is added to {@link #idlePeers}. */
    private boolean agrees(long peer, Idle own) {
        var heartbeat = host.recentHeartbeat(peer);
        return heartbeat != null && own.of(peer).equals(heartbeat.idle()) && idlePeers.add(peer);
    }
}
