package io.raftkv.client.ctl.format;

import com.google.protobuf.ByteString;
import io.raftkv.client.AlarmList;
import io.raftkv.client.AuthStatus;
import io.raftkv.client.DeleteResult;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.LeaseGrantResult;
import io.raftkv.client.LeaseKeepAliveResult;
import io.raftkv.client.LeaseListResult;
import io.raftkv.client.LeaseRevokeResult;
import io.raftkv.client.LeaseTimeToLiveResult;
import io.raftkv.client.Member;
import io.raftkv.client.MemberAddResult;
import io.raftkv.client.MemberList;
import io.raftkv.client.Names;
import io.raftkv.client.OpResult;
import io.raftkv.client.Permission;
import io.raftkv.client.Permissions;
import io.raftkv.client.PutResult;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchEvents;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prints the key and the value of a pair on separate lines, and members and statuses as comma-separated lines. */
public record SimpleFormat(PrintStream out, ByteFormat text) implements OutputFormat {
    @Override
    public void get(Iterable<GetResult> pages, Shown shown) {
        for (var page : pages) {
            switch (shown) {
                case PAIRS -> page.pairs().forEach(this::pair);
                case VALUES -> page.pairs().forEach(pair -> line(pair.value()));
                case COUNT -> line(Long.toString(page.count()));
            }
        }
    }

    @Override
    public void put(PutResult result) {
        line("OK");
        if (result.previous() != null) {
            pair(result.previous());
        }
    }

    @Override
    public void delete(DeleteResult result) {
        line(Long.toString(result.deleted()));
        result.previous().forEach(this::pair);
    }

    @Override
    public void txn(TxnResult result) {
        line(result.succeeded() ? "SUCCESS" : "FAILURE");
        for (OpResult each : result.results()) {
            line("");
            result(each);
        }
    }

    @Override
    public void members(MemberList result) {
        result.members().forEach(member -> line(String.join(", ", TableCells.of(member))));
    }

    @Override
    public void added(MemberAddResult result, String name) {
        StartFlags.lines(result, name).forEach(this::line);
    }

    @Override
    public void changed(String done, MemberList result) {
        line(done);
    }

    @Override
    public void status(List<EndpointStatus> statuses, Columns columns) {
        statuses.forEach(status -> line(String.join(", ", TableCells.of(status, columns))));
    }

    @Override
    public void health(List<EndpointHealth> checked) {
        for (var health : checked) {
            line(
                    health.isHealthy()
                            ? health.endpoint() + " is healthy: successfully committed proposal: took = "
                                    + Durations.print(health.took())
                            : health.endpoint() + " is unhealthy: failed to commit proposal: " + health.problem());
        }
    }

    @Override
    public void alarms(AlarmList result) {
        result.alarms()
                .forEach(alarm ->
                        line("memberID:" + Long.toUnsignedString(alarm.memberId()) + " alarm:" + alarm.type()));
    }

    @Override
    public void hashes(List<EndpointHash> hashes) {
        hashes.forEach(hash -> line(String.join(", ", TableCells.of(hash))));
    }

    @Override
    public void events(WatchEvents result) {
        for (var event : result.events()) {
            line(event.type().name());
            if (event.previous() != null) {
                pair(event.previous());
            }
            pair(event.pair());
        }
        out.flush();
    }

    @Override
    public void granted(LeaseGrantResult result) {
        line("lease " + TableCells.lease(result.id()) + " granted with TTL("
                + result.ttl().toSeconds() + "s)");
    }

    @Override
    public void revoked(long lease, LeaseRevokeResult result) {
        line("lease " + TableCells.lease(lease) + " revoked");
    }

    @Override
    public void keptAlive(LeaseKeepAliveResult result) {
        line("lease " + TableCells.lease(result.id()) + " keepalived with TTL("
                + result.ttl().toSeconds() + ")");
        out.flush();
    }

    @Override
    public void ended(long lease) {
        line("lease " + TableCells.lease(lease) + " expired or revoked.");
    }

    @Override
    public void timeToLive(LeaseTimeToLiveResult result, boolean keys) {
        var lease = "lease " + TableCells.lease(result.id());
        if (result.remaining() == null) {
            line(lease + " already expired");
            return;
        }
        var state = ByteString.copyFromUtf8(lease + " granted with TTL("
                + result.granted().toSeconds() + "s), remaining("
                + result.remaining().toSeconds() + "s)");
        if (keys) {
            state = state.concat(ByteString.copyFromUtf8(", attached keys(["))
                    .concat(TableCells.joined(result.keys(), text))
                    .concat(ByteString.copyFromUtf8("])"));
        }
        out.writeBytes(state.toByteArray());
        out.write('\n');
    }

    @Override
    public void leases(LeaseListResult result) {
        line("found " + result.ids().size() + " leases");
        result.ids().forEach(id -> line(TableCells.lease(id)));
    }

    @Override
    public void done(String done, Header result) {
        line(done);
    }

    @Override
    public void authStatus(AuthStatus result) {
        line("Authentication Status: " + result.enabled());
        line("AuthRevision: " + result.revision());
    }

    @Override
    public void names(String kind, Names result) {
        result.names().forEach(this::line);
    }

    @Override
    public void user(String user, Names roles) {
        line("User: " + user);
        line(String.join(
                " ", Stream.concat(Stream.of("Roles:"), roles.names().stream()).toList()));
    }

    @Override
    public void role(String role, Permissions result) {
        line("Role " + role);
        line("KV Read:");
        permissions(result, Permission.Type.WRITE);
        line("KV Write:");
        permissions(result, Permission.Type.READ);
    }

    /** Prints all permissions except those of one type. */
    private void permissions(Permissions all, Permission.Type except) {
        for (var permission : all.permissions()) {
            var range = permission.range();
            if (permission.type() == except) {
                continue;
            }
            var key = range.key().toStringUtf8();
            boolean isPrefix =
                    !range.key().isEmpty() && KeyRange.prefix(range.key()).equals(range);
            line("\t" + (range.end().isEmpty() ? key : TableCells.interval(range))
                    + (isPrefix ? " (prefix " + key + ")" : ""));
        }
    }

    private void pair(KeyValue pair) {
        line(pair.key());
        line(pair.value());
    }

    private void line(ByteString bytes) {
        out.writeBytes(text.of(bytes).toByteArray());
        out.write('\n');
    }

    private void line(String line) {
        out.writeBytes(ByteString.copyFromUtf8(line).toByteArray());
        out.write('\n');
    }

    /** The output of {@code member add}: the flags for starting the new member. */
    private static final class StartFlags {

        private StartFlags() {}

        static List<String> lines(MemberAddResult added, String name) {
            var entries = new ArrayList<String>();
            for (Member member : added.members()) {
                boolean isNew = member.id() == added.member().id();
                String known = member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
                member.peerUrls().stream()
                        .limit(1) // the server accepts one URL for each member
                        .forEach(url -> entries.add((isNew ? name : known) + "=" + url));
            }
            return List.of(
                    "Member " + Long.toHexString(added.member().id()) + " added to cluster "
                            + Long.toHexString(added.header().clusterId()),
                    "",
                    "start it with an empty data directory and these flags:",
                    "  --name=" + name,
                    "  --initial-advertise-peer-urls="
                            + added.member().peerUrls().getFirst(),
                    "  --listen-peer-urls=" + added.member().peerUrls().getFirst(),
                    "  --initial-cluster=" + String.join(",", entries),
                    "  --initial-cluster-state=existing");
        }
    }
}
