package io.raftkv.client.ctl.format;

import com.google.protobuf.ByteString;
import io.raftkv.client.AlarmList;
import io.raftkv.client.AuthStatus;
import io.raftkv.client.DeleteResult;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.KeyValue;
import io.raftkv.client.LeaseGrantResult;
import io.raftkv.client.LeaseKeepAliveResult;
import io.raftkv.client.LeaseListResult;
import io.raftkv.client.LeaseRevokeResult;
import io.raftkv.client.LeaseTimeToLiveResult;
import io.raftkv.client.Member;
import io.raftkv.client.MemberList;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.Names;
import io.raftkv.client.Permissions;
import io.raftkv.client.PutResult;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchEvents;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** One line for each field of a response, {@code "Name" : value}, as etcdctl prints them. Keys and values are quoted. */
public record FieldsFormat(PrintStream out, ByteFormat text) implements OutputFormat {
    @Override
    public void get(Iterable<GetResult> pages, Shown shown) {
        var rest = pages.iterator();
        var page = rest.next();
        header(page.header());
        page.pairs().forEach(pair -> pair("", pair));
        while (rest.hasNext()) {
            page = rest.next();
            page.pairs().forEach(pair -> pair("", pair));
        }
        field("More", page.more());
        field("Count", page.count());
    }

    @Override
    public void put(PutResult result) {
        header(result.header());
        if (result.previous() != null) {
            pair("Prev", result.previous());
        }
    }

    @Override
    public void delete(DeleteResult result) {
        header(result.header());
        field("Deleted", result.deleted());
        result.previous().forEach(pair -> pair("Prev", pair));
    }

    @Override
    public void txn(TxnResult result) {
        header(result.header());
        field("Succeeded", result.succeeded());
        result.results().forEach(this::result);
    }

    @Override
    public void members(MemberList result) {
        header(result.header());
        result.members().forEach(this::member);
    }

    @Override
    public void status(List<EndpointStatus> statuses, Columns columns) {
        for (var status : statuses) {
            switch (status) {
                case EndpointStatus.Answered answered -> status(answered);
                case EndpointStatus.Failed failed -> {
                    field("Error", quoted(failed.reason()));
                    field("Endpoint", quoted(failed.endpoint().toString()));
                }
            }
            out.println();
        }
    }

    @Override
    public void health(List<EndpointHealth> checked) {
        for (var health : checked) {
            field("Endpoint", quoted(health.endpoint().toString()));
            field("Health", health.isHealthy());
            field("Took", Durations.print(health.took()));
            field("Error", Objects.requireNonNullElse(health.problem(), ""));
            out.println();
        }
    }

    @Override
    public void alarms(AlarmList result) {
        header(result.header());
        for (var alarm : result.alarms()) {
            field("MemberID", id(alarm.memberId()));
            field("AlarmType", alarm.type());
            out.println();
        }
    }

    @Override
    public void hashes(List<EndpointHash> hashes) {
        for (var hash : hashes) {
            header(hash.result().header());
            field("Endpoint", quoted(hash.endpoint().toString()));
            field("Hash", hash.result().hash());
            field("HashRevision", hash.result().revision());
            out.println();
        }
    }

    @Override
    public void events(WatchEvents result) {
        header(result.header());
        for (var event : result.events()) {
            field("Type", event.type());
            if (event.previous() != null) {
                pair("Prev", event.previous());
            }
            pair("", event.pair());
        }
        out.flush();
    }

    @Override
    public void granted(LeaseGrantResult result) {
        header(result.header());
        lease(result.id(), result.ttl());
    }

    @Override
    public void revoked(long lease, LeaseRevokeResult result) {
        header(result.header());
    }

    @Override
    public void keptAlive(LeaseKeepAliveResult result) {
        header(result.header());
        lease(result.id(), result.ttl());
        out.flush();
    }

    @Override
    public void ended(long lease) {
        // Prints nothing, because all fields in the output describe renewals.
    }

    @Override
    public void timeToLive(LeaseTimeToLiveResult result, boolean keys) {
        header(result.header());
        lease(result.id(), result.remaining() == null ? Duration.ofSeconds(-1) : result.remaining());
        field("GrantedTTL", result.granted().toSeconds());
        if (keys) {
            result.keys().forEach(key -> field("Key", quoted(key)));
        }
    }

    @Override
    public void leases(LeaseListResult result) {
        header(result.header());
        result.ids().forEach(id -> field("ID", lease(id)));
    }

    @Override
    public void done(String done, Header result) {
        header(result);
    }

    @Override
    public void authStatus(AuthStatus result) {
        header(result.header());
        field("Enabled", result.enabled());
        field("AuthRevision", result.revision());
    }

    @Override
    public void names(String kind, Names result) {
        header(result.header());
        field(
                kind.equals("users") ? "Users" : "Roles",
                result.names().stream().map(FieldsFormat::quoted).collect(Collectors.joining(" ")));
    }

    @Override
    public void user(String user, Names roles) {
        names("roles", roles);
    }

    @Override
    public void role(String role, Permissions result) {
        header(result.header());
        for (var permission : result.permissions()) {
            field("PermType", permission.type());
            field("Key", quoted(permission.range().key()));
            field("RangeEnd", quoted(permission.range().end()));
        }
    }

    private void header(Header header) {
        field("ClusterID", id(header.clusterId()));
        field("MemberID", id(header.memberId()));
        // Only requests about members have no revision.
        if (header.revision() > 0) {
            field("Revision", header.revision());
        }
        field("RaftTerm", Long.toUnsignedString(header.raftTerm()));
    }

    private void pair(String prefix, KeyValue pair) {
        field(prefix + "Key", quoted(pair.key()));
        field(prefix + "CreateRevision", pair.createRevision());
        field(prefix + "ModRevision", pair.modRevision());
        field(prefix + "Version", pair.version());
        field(prefix + "Value", quoted(pair.value()));
        field(prefix + "Lease", lease(pair.lease()));
    }

    private void lease(long id, Duration ttl) {
        field("ID", lease(id));
        field("TTL", ttl.toSeconds());
    }

    private String lease(long id) {
        return text == ByteFormat.HEX ? TableCells.lease(id) : Long.toString(id);
    }

    private void member(Member member) {
        field("ID", id(member.id()));
        field("Name", quoted(member.name()));
        member.peerUrls().forEach(url -> field("PeerURL", quoted(url)));
        member.clientUrls().forEach(url -> field("ClientURL", quoted(url)));
        field("IsLearner", member.role() == Member.Role.LEARNER);
        out.println();
    }

    private void status(EndpointStatus.Answered answered) {
        MemberStatus status = answered.status();
        header(status.header());
        field("Version", quoted(status.version()));
        field("StorageVersion", quoted(status.storageVersion()));
        field("DBSize", status.dbSize());
        field("DBSizeInUse", status.dbSizeInUse());
        field("DBSizeQuota", status.dbSizeQuota());
        field("Leader", id(status.leader()));
        field("IsLearner", status.role() == Member.Role.LEARNER);
        field("RaftIndex", Long.toUnsignedString(status.raftIndex()));
        field("RaftAppliedIndex", Long.toUnsignedString(status.raftAppliedIndex()));
        field("Errors", status.errors());
        field("Endpoint", quoted(answered.endpoint().toString()));
        field("DowngradeTargetVersion", quoted(status.downgradeTarget()));
        field("DowngradeEnabled", !status.downgradeTarget().isEmpty());
    }

    private String id(long unsigned) {
        return text == ByteFormat.HEX ? Long.toHexString(unsigned) : Long.toUnsignedString(unsigned);
    }

    private static String quoted(String value) {
        return quoted(ByteString.copyFromUtf8(value));
    }

    private static String quoted(ByteString bytes) {
        return GoString.of(bytes);
    }

    private void field(String name, Object value) {
        out.writeBytes(("\"" + name + "\" : " + value + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
