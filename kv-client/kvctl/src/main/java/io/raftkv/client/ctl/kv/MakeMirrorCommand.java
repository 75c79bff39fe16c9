package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.Credentials;
import io.raftkv.client.Endpoint;
import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.HistoryReplacedException;
import io.raftkv.client.KvException;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.TlsConfig;
import io.raftkv.client.ctl.command.AtExit;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.internal.ControlCharacters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl make-mirror}. */
@Command(
        name = "make-mirror",
        description =
                "Copies the keys of the cluster at --endpoints to another cluster, and then every change, until this"
                        + " command is ended. Both can also be an etcd. Prints the number of copied changes every 30 s.")
public final class MakeMirrorCommand extends Subcommand implements Callable<Integer> {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    @Parameters(
            paramLabel = "DESTINATION",
            split = ",",
            description = "The servers of the other cluster, as for --endpoints.")
    private List<Endpoint> destination = List.of();

    @Option(
            names = "--dest-cacert",
            paramLabel = "FILE",
            description =
                    "As --cacert, for the other cluster. The options for TLS without dest- apply only to --endpoints.")
    private @Nullable Path trustedCa;

    @Option(names = "--dest-cert", paramLabel = "FILE", description = "As --cert, for the other cluster.")
    private @Nullable Path certificate;

    @Option(names = "--dest-key", paramLabel = "FILE", description = "As --key, for the other cluster.")
    private @Nullable Path privateKey;

    @Option(
            names = "--dest-insecure-transport",
            arity = "0..1",
            paramLabel = "BOOLEAN",
            defaultValue = "true",
            fallbackValue = "true",
            description = "As --insecure-transport, for the other cluster.")
    private boolean mayBeInsecure;

    @Option(
            names = "--dest-keyspace",
            paramLabel = "NAME",
            description = "The keyspace to write to. Default: the first one")
    private String destinationKeyspace = "";

    @Option(
            names = "--dest-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "As --user, for the other cluster. The user needs permission to read and write the copies.")
    private @Nullable String user;

    @Option(names = "--dest-password", paramLabel = "PASSWORD", description = "As --password, for the other cluster.")
    private @Nullable String password;

    @Option(names = "--prefix", defaultValue = "", description = "Copy only the keys with this prefix.")
    private String prefix = "";

    @Option(names = "--dest-prefix", description = "Replace --prefix by this one. Default: the same prefix")
    private @Nullable String newPrefix;

    @Option(names = "--no-dest-prefix", description = "Remove --prefix.")
    private boolean noNewPrefix;

    @Option(
            names = "--rev",
            paramLabel = "REVISION",
            description = "Copy no keys, only the changes from this revision on.")
    private long revision;

    @Option(
            names = "--merge",
            description = "Start although the destination has keys that the source lacks. They are kept.")
    private boolean merges;

    @Option(
            names = "--max-txn-ops",
            paramLabel = "N",
            defaultValue = "128",
            description = "Maximum number of keys in a transaction of the destination. Default: ${DEFAULT-VALUE}")
    private int maxOperations;

    @Override
    public Integer call() throws InterruptedException {
        if (noNewPrefix && newPrefix != null) {
            throw badUsage("use either --dest-prefix or --no-dest-prefix");
        }
        if (revision < 0 || maxOperations < 1) {
            throw badUsage("--rev must not be negative, and --max-txn-ops at least 1");
        }
        var from = ByteString.copyFrom(prefix, kvctl().words());
        var to = newPrefix == null ? from : ByteString.copyFrom(newPrefix, kvctl().words());
        try (var source = kvctl().connect();
                var target = kvctl().connect(destination, destinationTls(), destinationUser(), destinationKeyspace)) {
            var mirror =
                    new Mirror(source, target, from, noNewPrefix ? ByteString.EMPTY : to, maxOperations, this::warn);
            var atExit = new AtExit(() -> sayHowToResume(mirror));
            try {
                copy(mirror);
                return 0;
            } catch (HistoryReplacedException restored) {
                throw new LostException(restored.getMessage()
                        + ". The destination may have keys that the source has lost: delete the copies, then run"
                        + " make-mirror again without --rev");
            } catch (RequestRefusedException refusal) {
                throw refusedBy("source", refusal, mirror);
            } catch (Mirror.DestinationRefusedException ofDestination) {
                throw refusedBy("destination", ofDestination.refusal, mirror);
            } finally {
                atExit.cancel();
            }
        }
    }

    private LostException refusedBy(String side, RequestRefusedException refusal, Mirror mirror) {
        // A keyspace that is added again has other revisions, and none of the copies.
        boolean isGone =
                refusal instanceof HistoryCompactedException || refusal.code().equals("NOT_FOUND");
        if (!isGone) {
            sayHowToResume(mirror);
        }
        return new LostException("the " + side + " has refused a request: " + refusal.getMessage());
    }

    private void copy(Mirror mirror) throws InterruptedException {
        if (mirror.copiesItself()) {
            throw badUsage("the destination is the same cluster, and each copy would be copied again; use another"
                    + " --dest-prefix");
        }
        Thread.ofPlatform().daemon().name("report").start(() -> report(mirror));
        if (revision > 0) {
            mirror.followFrom(revision);
            return;
        }
        var surplus = merges ? Optional.<ByteString>empty() : mirror.surplusKey();
        if (surplus.isPresent()) {
            throw new LostException("the destination has keys that the source lacks, such as "
                    + ControlCharacters.escape(surplus.get())
                    + "; resume an earlier mirror with --rev, delete these keys, or keep them with --merge");
        }
        var copied = mirror.copyAll();
        err().println("copied " + mirror.total() + " keys at revision " + copied.revision()
                + ", now following changes");
        mirror.followAfter(copied);
    }

    private void sayHowToResume(Mirror mirror) {
        if (mirror.nextRevision() > 0) {
            warn("to resume, add --rev=" + mirror.nextRevision());
        }
    }

    private void warn(String message) {
        err().println("kvctl make-mirror: " + message);
    }

    private @Nullable Credentials destinationUser() {
        return user == null || user.isEmpty() ? null : kvctl().credentials("--dest-user", user, password);
    }

    private Optional<TlsConfig> destinationTls() {
        if ((certificate == null) != (privateKey == null)) {
            throw badUsage("--dest-cert and --dest-key must be used together");
        }
        if (trustedCa == null && certificate == null && mayBeInsecure) {
            return Optional.empty();
        }
        var tls = trustedCa == null ? TlsConfig.DEFAULTS : TlsConfig.trusting(trustedCa);
        return Optional.of(certificate == null || privateKey == null ? tls : tls.identity(certificate, privateKey));
    }

    /** Prints the total regularly, as etcdctl does. It also stands still if the source is down, so that is reported. */
    private void report(Mirror mirror) {
        boolean wasSilent = false;
        while (true) {
            LockSupport.parkNanos(REPORT_INTERVAL.toNanos());
            kvctl().out().println(mirror.total());
            kvctl().out().flush();
            try {
                mirror.probeSource();
                if (wasSilent) {
                    warn("the source answers again");
                }
                wasSilent = false;
            } catch (KvException silent) {
                wasSilent = true;
                warn("cannot read from the source: " + silent.getMessage());
            }
        }
    }
}
