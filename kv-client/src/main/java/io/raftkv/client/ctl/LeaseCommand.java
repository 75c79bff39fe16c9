package io.raftkv.client.ctl;

import io.raftkv.client.KvException;
import io.raftkv.client.Leases;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvctl lease ...}. */
@Command(name = "lease", description = "Manages leases. Keys that are attached to a lease are deleted when it ends.")
final class LeaseCommand implements Runnable {
    private static final String ID = "The lease, as 'lease grant' prints it.";

    /** The delay after a failed renewal. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Kvctl kvctl;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    LeaseCommand(Kvctl kvctl) {
        this.kvctl = kvctl;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing required subcommand");
    }

    @Command(description = "Grants a lease.")
    int grant(
            @Parameters(paramLabel = "TTL", description = "How long it lives without a renewal, in seconds.")
                    long ttl) {
        try (var client = kvctl.connect()) {
            kvctl.format(Style.SIMPLE).granted(client.leases().grant(Duration.ofSeconds(ttl)));
        }
        return 0;
    }

    @Command(description = "Ends a lease and deletes its keys.")
    int revoke(@Parameters(paramLabel = "ID", converter = LeaseId.class, description = ID) long id) {
        try (var client = kvctl.connect()) {
            kvctl.format(Style.SIMPLE).revoked(id, client.leases().revokeForResult(id));
        }
        return 0;
    }

    @Command(description = "Says how long a lease still lives.")
    int timetolive(
            @Parameters(paramLabel = "ID", converter = LeaseId.class, description = ID) long id,
            @Option(names = "--keys", description = "Print the attached keys, too.") boolean keys) {
        try (var client = kvctl.connect()) {
            kvctl.format(Style.SIMPLE).timeToLive(client.leases().timeToLive(id), keys);
        }
        return 0;
    }

    @Command(description = "Lists all leases.")
    int list() {
        try (var client = kvctl.connect()) {
            kvctl.format(Style.SIMPLE).leases(client.leases().list());
        }
        return 0;
    }

    @Command(name = "keep-alive", description = "Renews a lease until this command ends.")
    int keepAlive(
            @Parameters(paramLabel = "ID", converter = LeaseId.class, description = ID) long id,
            @Option(names = "--once", description = "Renew the lease only once.") boolean once)
            throws InterruptedException {
        try (var client = kvctl.connect()) {
            var ttl = renew(client.leases(), id);
            if (!once) {
                renewUntilEnded(client.leases(), id, ttl);
                kvctl.format(Style.SIMPLE).ended(id);
                if (kvctl.style() == Style.JSON || kvctl.style() == Style.FIELDS) {
                    // These formats print only renewals.
                    spec.commandLine()
                            .getErr()
                            .println("kvctl lease keep-alive: lease " + Cells.lease(id) + " expired or revoked");
                }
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
                    throw new LostException("lease " + Cells.lease(id)
                            + " could not be renewed in time, and may have expired: " + failed.getMessage());
                }
                delay = PAUSE;
            }
        }
    }

    private Duration renew(Leases leases, long id) {
        var renewed = leases.keepAliveForResult(id);
        kvctl.format(Style.SIMPLE).keptAlive(renewed);
        return renewed.ttl();
    }
}
