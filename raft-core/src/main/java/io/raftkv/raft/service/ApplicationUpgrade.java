package io.raftkv.raft.service;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.node.VersionSwitch;
import io.raftkv.raft.internal.node.VersionSwitch.Member;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.VersionedState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's job that switches the cluster to later versions of a {@link VersionedState}, up to the newest of its own program. */
record ApplicationUpgrade(RaftNode<ByteBuffer> node, StateRunner<?> own, StatePeers peers)
        implements RaftListener.ThrowingJob {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationUpgrade.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Override
    public void runOrThrow(long fencingToken) throws InterruptedException {
        List<String> reported = List.of();
        for (; own.version() < own.versions().max(); Thread.sleep(INTERVAL)) {
            Configuration configuration = node.status().configuration();
            Map<Long, Member> members = ask(configuration);
            Optional<ByteBuffer> next = VersionSwitch.next(members.values());
            if (next.isPresent() && configuration.equals(node.status().configuration())) {
                var _ = StatePeers.answersOf(
                        List.<Future<ByteBuffer>>of(node.propose(next.get()))); // the next round sees whether it worked
            } else if (!obstacles(members).equals(reported)) {
                reported = obstacles(members);
                LOG.info("the application stays at version {} for now: {}", own.version(), String.join("; ", reported));
            }
        }
    }

    private Map<Long, Member> ask(Configuration configuration) throws InterruptedException {
        var members = new TreeMap<Long, Member>();
        configuration.members().forEach(id -> members.put(id, Member.SILENT));
        peers.versionsAt(peers.others(configuration))
                .forEach(answer -> members.replace(
                        answer.getServer(), new Member(answer.getApplied(), answer.getDurable(), answer.getMax())));
        members.put(peers.identity().serverId(), own.versions());
        return members;
    }

    private List<String> obstacles(Map<Long, Member> members) {
        var obstacles = new ArrayList<String>();
        members.forEach((id, member) -> {
            if (member.max() <= own.version()) {
                obstacles.add("server " + Long.toHexString(id) + " is down, or runs an older program");
            } else if (member.durable() < own.versions().applied()) {
                obstacles.add("server " + Long.toHexString(id) + " has yet to make a checkpoint");
            }
        });
        return obstacles;
    }
}
