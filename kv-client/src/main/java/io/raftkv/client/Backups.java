package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.raftkv.client.internal.Departure;
import io.raftkv.client.internal.Verdict;
import io.raftkv.client.proto.raftkv.BackupGrpc;
import io.raftkv.client.proto.raftkv.BackupRequest;
import io.raftkv.client.proto.raftkv.KeyspacePlan;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.client.proto.raftkv.LogRequest;
import io.raftkv.client.proto.raftkv.LogResponse;
import io.raftkv.client.proto.raftkv.RestoreKeyspaceRequest;
import io.raftkv.client.proto.raftkv.SetKeyspaceRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Saves and restores any keyspace of a raft-kv cluster. The client must be one of the keyspace {@code default}, and needs its
 * role {@code root}; the users of the other keyspaces do not matter. Safe for use by many threads. The methods block,
 * and throw the same exceptions as those of {@link KvClient}.
 */
public final class Backups {
    /** As {@link Target#addedRevisions}: raises the revision above all that clients may have seen, also after earlier restores. */
    public static final long ABOVE_ALL_REVISIONS = Long.MIN_VALUE;

    /** What a server adds instead, if its clock is behind. */
    private static final long FALLBACK_BUMP = 1_000_000_000;

    private static final int PART_BYTES = 64 << 10;

    /** Which replicas a snapshot may come from. */
    public enum Source {
        /** Only one that has all acknowledged writes, as a majority confirms. */
        CURRENT,
        /** Any. One without a leader adds all that its log holds. The endpoint must be that of its machine then. */
        ANY
    }

    /** What happens to a keyspace that has the name of the restored one. */
    public enum Existing {
        /** The restore is refused. */
        KEEP,
        /** The existing keyspace is deleted in the same step. */
        REPLACE,
        /** The same if it has no majority; otherwise the restore is refused. */
        REPLACE_IF_WITHOUT_MAJORITY
    }

    /**
     * The keyspace to restore. A setting that is null is that of the replaced keyspace, or else the default.
     *
     * @param addedRevisions 0 keeps the revision and the history. {@link #ABOVE_ALL_REVISIONS} or a positive number raises the
     *     revision above all that clients may have seen, and compacts up to there; the number counts only if it is larger than that
     */
    public record Target(
            String name,
            Existing existing,
            @Nullable Integer replicas,
            @Nullable Long quotaBytes,
            @Nullable Integer rate,
            long addedRevisions) {}

    /**
     * The log of a replica.
     *
     * @param replica its member id in its keyspace
     * @param appliedIndex entries up to here are known to be committed
     * @param term that of the entry that was asked for; 0 if it is not in the log
     */
    public record Log(long replica, long lastIndex, long appliedIndex, long term) {}

    private final KvClient client;
    private final Connections connections;

    Backups(KvClient client, Connections connections) {
        this.client = client;
        this.connections = connections;
    }

    /**
     * Like {@link KvClient#snapshot}, for any keyspace.
     *
     * @throws IOException if the output fails
     */
    public SnapshotResult snapshot(Endpoint endpoint, String keyspace, Source source, OutputStream output)
            throws IOException {
        var request =
                BackupRequest.newBuilder().setAllowStale(source == Source.ANY).build();
        return new SnapshotDownload(endpoint, output)
                .run(channel(endpoint, keyspace), BackupGrpc.getSnapshotMethod(), request);
    }

    /**
     * Describes the log of the replica on the machine at this endpoint.
     *
     * @param index the entry whose term is wanted; 0 for the last one
     */
    public Log log(Endpoint endpoint, String keyspace, long index) {
        var answer = askForLog(endpoint, keyspace, index);
        return new Log(answer.getReplica(), answer.getLastIndex(), answer.getAppliedIndex(), answer.getTerm());
    }

    /** Whether the replica at this endpoint has the alarm CORRUPT. False if its release does not say. */
    public boolean isCorrupt(Endpoint endpoint, String keyspace) {
        return askForLog(endpoint, keyspace, 0).getCorrupt();
    }

    /**
     * The random numbers that the initial members of the cluster drew at its bootstrap, by their ids, as far as the member at
     * this endpoint knows them; and under 0, a hash of those members. If two members have different numbers under a key, they come
     * from two bootstraps, although their cluster id is the same. Empty if the member runs a release without these numbers, or if
     * such a release formed the cluster.
     */
    public Map<Long, Long> nonces(Endpoint endpoint) {
        return askForLog(endpoint, "", 0).getNoncesMap();
    }

    private LogResponse askForLog(Endpoint endpoint, String keyspace, long index) {
        var departure = new Departure();
        try {
            return ClientCalls.blockingUnaryCall(
                    channel(endpoint, keyspace),
                    BackupGrpc.getLogMethod(),
                    CallOptions.DEFAULT
                            .withStreamTracerFactory(departure)
                            .withDeadlineAfter(client.requestTimeout().toNanos(), TimeUnit.NANOSECONDS),
                    LogRequest.newBuilder().setIndex(index).build());
        } catch (StatusRuntimeException failure) {
            Status status = failure.getStatus();
            String code = status.getCode().name();
            throw Verdict.of(status, departure) == Verdict.REFUSED
                    ? new RequestRefusedException(FailureText.ofRefusal(endpoint, status), code, failure)
                    : new UnavailableException(
                            "no answer from " + endpoint + ": " + FailureText.of(status), code, failure);
        }
    }

    /**
     * Adds a keyspace with the revisions, leases and users of a snapshot, which may be that of an etcd. It has a new cluster
     * id. Returns when its data is on one machine; the cluster then copies it to the others.
     *
     * @param progress receives the number of bytes that have been sent
     * @return sentences that say what happens
     * @throws IOException if the file cannot be read
     */
    public List<String> restore(Target target, Path snapshot, LongConsumer progress) throws IOException {
        try (var input = Files.newInputStream(snapshot)) {
            return restore(request(target).setBytes(Files.size(snapshot)), input, progress);
        }
    }

    /** Checks and explains a restore, but changes nothing. */
    public List<String> dryRun(Target target) throws IOException {
        var request = request(target);
        request.getSettingsBuilder().setDryRun(true);
        return restore(request, InputStream.nullInputStream(), bytes -> {});
    }

    private static RestoreKeyspaceRequest.Builder request(Target target) {
        var settings = SetKeyspaceRequest.newBuilder().setName(target.name());
        Optional.ofNullable(target.replicas()).ifPresent(settings::setReplicas);
        Optional.ofNullable(target.quotaBytes()).ifPresent(settings::setQuotaBytes);
        Optional.ofNullable(target.rate()).ifPresent(settings::setRate);
        boolean raises = target.addedRevisions() == ABOVE_ALL_REVISIONS;
        return RestoreKeyspaceRequest.newBuilder()
                .setSettings(settings)
                .setBumpRevision(raises ? FALLBACK_BUMP : target.addedRevisions())
                .setRaiseRevision(raises || target.addedRevisions() > 0)
                .setReplace(
                        switch (target.existing()) {
                            case KEEP -> RestoreKeyspaceRequest.Replace.NOTHING;
                            case REPLACE -> RestoreKeyspaceRequest.Replace.ANY;
                            case REPLACE_IF_WITHOUT_MAJORITY -> RestoreKeyspaceRequest.Replace.WITHOUT_MAJORITY;
                        });
    }

    private List<String> restore(RestoreKeyspaceRequest.Builder first, InputStream input, LongConsumer progress)
            throws IOException {
        try {
            client.keyspaces().status(); // moves on to an endpoint that works
        } catch (RequestRefusedException answered) {
            // This one works. It will refuse the restore, too, and record that in its audit log.
        }
        Endpoint endpoint = connections.endpoint(connections.current());
        var departure = new Departure();
        var call = new Upload<>(channel(endpoint, "")
                .newCall(KeyspacesGrpc.getRestoreMethod(), CallOptions.DEFAULT.withStreamTracerFactory(departure)));
        try {
            long sent = 0;
            boolean isOpen = call.write(first.build());
            for (byte[] part = input.readNBytes(PART_BYTES);
                    isOpen && part.length > 0;
                    part = input.readNBytes(PART_BYTES)) {
                isOpen = call.write(RestoreKeyspaceRequest.newBuilder()
                        .setBlob(ByteString.copyFrom(part))
                        .build());
                sent += part.length;
                progress.accept(sent);
            }
            return List.copyOf(Objects.requireNonNullElse(call.finish(), KeyspacePlan.getDefaultInstance())
                    .getStepsList());
        } catch (StatusException failure) {
            Status status = failure.getStatus();
            throw Verdict.of(status, departure) == Verdict.REFUSED
                    ? new RequestRefusedException(
                            FailureText.ofRefusal(endpoint, status),
                            status.getCode().name(),
                            failure)
                    : new OutcomeUnknownException(
                            "the restore at " + endpoint + " broke off, and may have happened: "
                                    + FailureText.of(status),
                            status.getCode().name(),
                            failure);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("the restore was interrupted, and may have happened", "CANCELLED", e);
        } finally {
            call.cancel();
        }
    }

    /** Asks for the status first, which renews the token if necessary, and does not wait long for a server that hangs. */
    private Channel channel(Endpoint endpoint, String keyspace) {
        client.status(endpoint);
        var login = connections.login();
        return SnapshotDownload.withHeaders(
                connections.only(endpoint).channel(0), login == null ? "" : Blocking.join(login.token()), keyspace);
    }
}
