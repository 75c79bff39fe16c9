package io.raftkv.raft.node.status;

import io.raftkv.raft.node.RaftListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** See {@link RaftListener#whileLeader}. */
public final class LeaderJob implements RaftListener {
    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.LeaderJob");

    private final Job job;
    private @Nullable Thread thread;

    public LeaderJob(Job job) {
        this.job = job;
    }

    @Override
    public void becameLeader(long fencingToken) {
        thread = Thread.ofPlatform().name("raft-leader-job").start(() -> {
            try {
                job.run(fencingToken);
            } catch (InterruptedException stoppedLeading) {
                // The job normally ends this way, when the node stops leading.
            } catch (RuntimeException e) {
                LOG.error(
                        "the leader's job failed, and runs again only under the next leader term={}", fencingToken, e);
            }
        });
    }

    @Override
    public void stoppedLeading() {
        if (thread != null) {
            thread.interrupt();
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
