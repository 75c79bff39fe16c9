package io.raftkv.client.ctl.kv;

import io.raftkv.client.KvException;
import io.raftkv.client.Leases;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.format.TableCells;
import io.raftkv.client.ctl.syntax.LeaseId;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl lease ...}. */
@Command(name = "lease", description = "Manages leases. Keys that are attached to a lease are deleted when it ends.")
public final class LeaseCommand extends Subcommand {
    private static final String ID = "The lease, as 'lease grant' prints it.";

    /** The delay after a failed renewal. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    @Command(description = "Grants a lease.")
    int grant(
            @Parameters(paramLabel = "TTL", description = "How long it lives without a renewal, in seconds.")
                    long ttl) {
        return print((client, format) -> format.granted(client.leases().grant(Duration.ofSeconds(ttl))));
    }

    @Command(description = "Ends a lease and deletes its keys.")
    int revoke(@Parameters(paramLabel = "ID", converter = LeaseId.class, description = ID) long id) {
        return print((client, format) -> format.revoked(id, client.leases().revokeForResult(id)));
    }

    @Command(description = "Says how long a lease still lives.")
    int timetolive(
            @Parameters(paramLabel = "ID", converter = LeaseId.class, description = ID) long id,
            @Option(names = "--keys", description = "Print the attached keys, too.") boolean keys) {
        return print((client, format) -> format.timeToLive(client.leases().timeToLive(id), keys));
    }

    @Command(description = "Lists all leases.")
    int list() {
        return print((client, format) -> format.leases(client.leases().list()));
    }

    @Command(
            name = "keep-alive",
            description = "Renews a lease until this command ends. Fails if the lease ends first.")
    int keepAlive(
            @Parameters(paramLabel = "ID", converter = LeaseId.class, description = ID) long id,
            @Option(names = "--once", description = "Renew the lease only once.") boolean once)
            throws InterruptedException {
        try (var client = kvctl().connect()) {
            var ttl = renew(client.leases(), id);
            if (!once) {
                renewUntilEnded(client.leases(), id, ttl);
                kvctl().format(WriteOut.SIMPLE).ended(id);
                if (kvctl().style() == WriteOut.JSON || kvctl().style() == WriteOut.FIELDS) {
                    // These formats print only renewals.
                    err().println("kvctl lease keep-alive: lease " + TableCells.lease(id) + " expired or revoked");
                }
                return 1;
            }
        }
        return 0;
    }

    /**
     * Returns when the cluster says that the lease has ended.
     *
     * @throws LostException if renewals have failed for as long as the lease lasts
     */
    private void renewUntilEnded(Leases leases, long id, Duration firstTtl) throws InterruptedException {
        var ttl = firstTtl;
        var delay = ttl.dividedBy(3);
        long renewedNanos = System.nanoTime();
        while (true) {
            Thread.sleep(delay);
            try {
                ttl = renew(leases, id);
                renewedNanos = System.nanoTime();
                delay = ttl.dividedBy(3);
            } catch (KvException failed) {
                if (failed.code().equals("NOT_FOUND")) {
                    return;
                }
                if (Duration.ofNanos(System.nanoTime() - renewedNanos).compareTo(ttl) >= 0) {
                    throw new LostException("lease " + TableCells.lease(id)
                            + " could not be renewed in time, and may have expired: " + failed.getMessage());
                }
                delay = PAUSE;
            }
        }
    }

    private Duration renew(Leases leases, long id) {
        var renewed = leases.keepAliveForResult(id);
        kvctl().format(WriteOut.SIMPLE).keptAlive(renewed);
        return renewed.ttl();
    }
}
