package io.raftkv.raft.host;

import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.transport.RoutedMessage;
import io.raftkv.raft.transport.RoutedMessage.Idle;
import io.raftkv.raft.transport.SharedTransport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats between hosts. Each one lists all idle replicas that concern its receiver, not the changes, so a lost
 * one does no harm. A replica is woken only if what its peers' hosts say about its group changes, or if a host falls
 * silent or returns.
 *
 * <p>What an idle process costs is mostly its wake-ups. So a host whose heartbeats are almost due sends them at once if it
 * receives one, or if the transport's own group sends a message. The hosts fall into step with each other and with that
 * group.
 */
final class Heartbeats implements LoopBody {

    /**
     * The last heartbeat of another host.
     *
     * @param byGroup the elements of {@code idle}
     * @param isRecent false once this loop has found the host silent
     */
    private record Heard(long at, List<Idle> idle, Map<Long, Idle> byGroup, boolean isRecent) {}

    private final HostConfig config;
    private final long intervalNanos;
    private final Environment environment;
    private final SharedTransport transport;
    private final Map<Long, ReplicaHandle> handles;
    private final Loop loop;

    /** By host. Changed only under this object's lock. */
    private final Map<Long, Heard> heard = new ConcurrentSkipListMap<>();

    private volatile boolean isOutdated;

    /** What this host says, by receiver. Belongs to the loop. */
    private SortedMap<Long, List<Idle>> outgoing = new TreeMap<>();

    private volatile boolean hasReceivers;
    private volatile long nextBeat = Long.MIN_VALUE;

    /** @param handles the running replicas, by group; kept up to date by the caller */
    Heartbeats(
            HostConfig config, Environment environment, SharedTransport transport, Map<Long, ReplicaHandle> handles) {
        this.config = config;
        this.intervalNanos = config.heartbeatInterval().toNanos();
        this.environment = environment;
        this.transport = transport;
        this.handles = handles;
        // Named like the consensus loops, to share their threads.
        this.loop = environment.newLoop("raft-consensus", this);
    }

    Loop loop() {
        return loop;
    }

    /** A replica has become idle or busy. The next heartbeats will say so. Any thread may call it. */
    void update() {
        isOutdated = true;
    }

    /** A replica has come or gone, or has other peers. Any thread may call it. */
    void updateReceivers() {
        update();
        loop.wake();
    }

    /** See {@link Host#recentHeartbeat}. */
    Host.@Nullable Heartbeat recent(long host, long group) {
        Heard last = heard.get(host);
        return last == null || !last.isRecent()
                ? null
                : new Host.Heartbeat(last.byGroup().get(group));
    }

    /** See {@link Host#lastHeard}. */
    long lastHeard(long host) {
        Heard last = heard.get(host);
        return last == null ? Long.MIN_VALUE : last.at();
    }

    /** Handles the heartbeat of another host. Any thread may call it. */
    void receive(RoutedMessage.Heartbeat heartbeat) {
        long now = environment.nanoTime();
        remember(heartbeat, now);
        if (isTimeToBeat(now)) {
            loop.takeTurnAfterwards();
        }
    }

    /**
     * Sends the heartbeats with another message, in the last quarter of the interval. There are many such occasions, so
     * the heartbeats would otherwise become much more frequent. Any thread may call it.
     */
    void joinOtherTraffic() {
        if (hasReceivers && environment.nanoTime() + intervalNanos / 4 >= nextBeat) {
            loop.takeTurnAfterwards();
        }
    }

    /** From half of the interval on, so hosts that answer each other beat at most twice as often. */
    private boolean isTimeToBeat(long now) {
        return now + intervalNanos / 2 >= nextBeat;
    }

    private synchronized void remember(RoutedMessage.Heartbeat heartbeat, long now) {
        Heard before = heard.get(heartbeat.from());
        if (before != null && before.isRecent() && before.idle().equals(heartbeat.idle())) {
            heard.put(heartbeat.from(), new Heard(now, before.idle(), before.byGroup(), true));
            return;
        }
        var byGroup = new HashMap<Long, Idle>();
        heartbeat.idle().forEach(idle -> byGroup.put(idle.group(), idle));
        heard.put(heartbeat.from(), new Heard(now, heartbeat.idle(), byGroup, true));
        handles.forEach((group, handle) -> {
            if (before == null
                    || !before.isRecent()
                    || !Objects.equals(before.byGroup().get(group), byGroup.get(group))) {
                handle.heartbeatsChanged(heartbeat.from());
            }
        });
        if (before == null
                || !before.isRecent()
                || before.idle().isEmpty() != heartbeat.idle().isEmpty()) {
            updateReceivers();
        }
    }

    @Override
    public long run(long now) {
        long nextSilence = noticeSilence(now);
        if (isOutdated) {
            isOutdated = false;
            outgoing = compose();
            hasReceivers = !outgoing.isEmpty();
        }
        if (isTimeToBeat(now)) {
            nextBeat = now + intervalNanos;
            outgoing.forEach((host, idle) -> transport.carry(new RoutedMessage.Heartbeat(config.self(), host, idle)));
        }
        return Math.min(nextSilence, hasReceivers ? nextBeat : WHEN_WOKEN);
    }

    /** Returns when the next host would be silent. */
    private synchronized long noticeSilence(long now) {
        long next = WHEN_WOKEN;
        for (var entry : List.copyOf(heard.entrySet())) {
            Heard last = entry.getValue();
            long silentAt = last.at() + config.silence().toNanos();
            if (last.isRecent() && now >= silentAt) {
                heard.put(entry.getKey(), new Heard(last.at(), List.of(), Map.of(), false));
                handles.values().forEach(handle -> handle.heartbeatsChanged(entry.getKey()));
                update();
            } else if (last.isRecent()) {
                next = Math.min(next, silentAt);
            }
        }
        return next;
    }

    private SortedMap<Long, List<Idle>> compose() {
        var byHost = new TreeMap<Long, List<Idle>>();
        // A replica that was just added does not know its peers. Its leader would quiesce if this host seemed to be
        // silent.
        heard.forEach((host, last) -> {
            if (!last.idle().isEmpty()) {
                byHost.put(host, new ArrayList<>());
            }
        });
        for (ReplicaHandle handle : handles.values()) {
            Idle idle = handle.idle();
            for (long host : handle.hostsOfPeers()) {
                var list = byHost.computeIfAbsent(host, any -> new ArrayList<>());
                if (idle != null) {
                    list.add(idle);
                }
            }
        }
        return byHost;
    }
}
