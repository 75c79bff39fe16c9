package io.raftkv.jepsen.sequence.bootstrap;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A product as its operator and its clients see it. A method throws if the product refuses or fails. */
interface Deployment {
    /**
     * The answer to a write.
     *
     * @param writes all that the cluster had after it
     */
    record Ack(long clusterId, long revision, Set<Integer> writes) {}

    /** A server that has started. */
    interface Server {
        Ack write(int value) throws Exception;

        /** The ids of the members by their hosts, as this server knows them. */
        Map<String, Long> members();

        void backup(Path file) throws Exception;

        /** Announces a machine, unless its server adds itself. */
        void add(Machine machine) throws Exception;

        void remove(long member) throws Exception;

        /** The writes that a watch from this revision gets within a second; empty after an error, or if there are no watches. */
        Optional<Set<Integer>> watch(long fromRevision);

        /** Whether its process would have ended. */
        boolean hasEnded();

        void stop();
    }

    /** Blocks until the server accepts clients. */
    Server start(Machine machine);

    void init(Machine machine);

    /** Writes the directory of one of these members. Raises the revision, unless {@code time} is null. */
    void restore(Machine machine, List<Machine> members, Path backup, @Nullable Instant time);

    /** Writes the directory of a single member from its {@link Machine#survivors}. */
    void recover(Machine machine);
}
