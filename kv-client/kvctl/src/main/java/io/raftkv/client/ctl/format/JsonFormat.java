package io.raftkv.client.ctl.format;

import io.raftkv.client.Alarm;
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
import io.raftkv.client.MemberAddResult;
import io.raftkv.client.MemberList;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.Names;
import io.raftkv.client.OpResult;
import io.raftkv.client.Permission;
import io.raftkv.client.Permissions;
import io.raftkv.client.PutResult;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.WatchEvents;
import io.raftkv.client.internal.EtcdJson;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * One line of JSON with etcdctl's field names; keys and values are in Base64. As in etcdctl, {@link ByteFormat#HEX} applies only
 * to the ids in responses about members.
 */
public record JsonFormat(PrintStream out, ByteFormat text) implements OutputFormat {
    @Override
    public void get(Iterable<GetResult> pages, Shown shown) {
        var rest = pages.iterator();
        var page = rest.next();
        var first = page.header();
        print("{\"header\":" + EtcdJson.of(header -> write(header, first)));
        boolean hasPairs = false;
        while (true) {
            for (var pair : page.pairs()) {
                print((hasPairs ? "," : ",\"kvs\":[") + EtcdJson.of(json -> write(json, pair)));
                hasPairs = true;
            }
            if (!rest.hasNext()) {
                break;
            }
            page = rest.next();
        }
        line((hasPairs ? "]" : "") + (page.more() ? ",\"more\":true" : "")
                + (page.count() == 0 ? "" : ",\"count\":" + page.count()) + "}");
    }

    @Override
    public void put(PutResult result) {
        line(EtcdJson.of(json -> write(json, result)));
    }

    @Override
    public void delete(DeleteResult result) {
        line(EtcdJson.of(json -> write(json, result)));
    }

    @Override
    public void txn(TxnResult result) {
        line(EtcdJson.of(json -> write(json, result)));
    }

    @Override
    public void members(MemberList result) {
        line(EtcdJson.of(json -> json.object("header", header -> writeWithIds(header, result.header()))
                .objects("members", result.members(), this::write)));
    }

    @Override
    public void added(MemberAddResult result, String name) {
        line(EtcdJson.of(json -> json.object("header", header -> writeWithIds(header, result.header()))
                .object("member", member -> write(member, result.member()))
                .objects("members", result.members(), this::write)));
    }

    @Override
    public void status(List<EndpointStatus> statuses, Columns columns) {
        line(EtcdJson.array(statuses, JsonFormat::write));
    }

    @Override
    public void health(List<EndpointHealth> checked) {
        line(EtcdJson.array(checked, JsonFormat::write));
    }

    @Override
    public void alarms(AlarmList result) {
        line(EtcdJson.of(json -> json.object("header", header -> write(header, result.header()))
                .objects("alarms", result.alarms(), JsonFormat::write)));
    }

    @Override
    public void hashes(List<EndpointHash> hashes) {
        line(EtcdJson.array(hashes, JsonFormat::write));
    }

    @Override
    public void events(WatchEvents result) {
        line(EtcdJson.of(json -> json.object("Header", header -> write(header, result.header()))
                .objects("Events", result.events(), JsonFormat::write)
                .literal("CompactRevision", "0")
                .literal("Canceled", "false")
                .literal("Created", "false")
                .literal("CancelReason", "\"\"")));
        out.flush();
    }

    @Override
    public void granted(LeaseGrantResult result) {
        line(EtcdJson.of(json -> {
            write(json, result.header());
            json.number("ID", result.id())
                    .number("TTL", result.ttl().toSeconds())
                    .literal("Error", "\"\"");
        }));
    }

    @Override
    public void revoked(long lease, LeaseRevokeResult result) {
        line(EtcdJson.of(json -> json.object("header", header -> write(header, result.header()))));
    }

    @Override
    public void keptAlive(LeaseKeepAliveResult result) {
        line(EtcdJson.of(json -> {
            write(json, result.header());
            json.number("ID", result.id()).number("TTL", result.ttl().toSeconds());
        }));
        out.flush();
    }

    @Override
    public void ended(long lease) {
        // Prints nothing, because each line of the output is a renewal.
    }

    @Override
    public void timeToLive(LeaseTimeToLiveResult result, boolean keys) {
        long remaining = result.remaining() == null ? -1 : result.remaining().toSeconds();
        line(EtcdJson.of(json -> {
            write(json, result.header());
            json.number("id", result.id())
                    .literal("ttl", Long.toString(remaining))
                    .literal("granted-ttl", Long.toString(result.granted().toSeconds()));
            if (keys && !result.keys().isEmpty()) {
                json.bytes("keys", result.keys());
            } else {
                json.literal("keys", "null");
            }
        }));
    }

    @Override
    public void leases(LeaseListResult result) {
        line(EtcdJson.of(json -> {
            write(json, result.header());
            json.literal("leases", EtcdJson.array(result.ids(), (lease, id) -> lease.number("id", id)));
        }));
    }

    private static void write(EtcdJson json, Alarm alarm) {
        json.unsigned("memberID", alarm.memberId())
                .number(
                        "alarm",
                        switch (alarm.type()) {
                            case UNKNOWN -> 0;
                            case NOSPACE -> 1;
                            case CORRUPT -> 2;
                        });
    }

    private static void write(EtcdJson json, EndpointHash hash) {
        json.string("Endpoint", hash.endpoint().toString())
                .object(
                        "HashKV",
                        in -> in.object(
                                        "header",
                                        header -> write(header, hash.result().header()))
                                .number("hash", hash.result().hash())
                                .number("compact_revision", hash.result().compactRevision())
                                .number("hash_revision", hash.result().revision()));
    }

    @Override
    public void done(String done, Header result) {
        line(EtcdJson.of(json -> json.object("header", header -> write(header, result))));
    }

    @Override
    public void authStatus(AuthStatus result) {
        line(EtcdJson.of(json -> json.object("header", header -> write(header, result.header()))
                .flag("enabled", result.enabled())
                .number("authRevision", result.revision())));
    }

    @Override
    public void names(String kind, Names result) {
        line(EtcdJson.of(json ->
                json.object("header", header -> write(header, result.header())).strings(kind, result.names())));
    }

    @Override
    public void user(String user, Names roles) {
        names("roles", roles);
    }

    @Override
    public void role(String role, Permissions result) {
        line(EtcdJson.of(json -> json.object("header", header -> write(header, result.header()))
                .objects("perm", result.permissions(), JsonFormat::write)));
    }

    private static void write(EtcdJson json, Permission permission) {
        json.number(
                        "permType",
                        switch (permission.type()) {
                            case READ -> 0;
                            case WRITE -> 1;
                            case READWRITE -> 2;
                        })
                .bytes("key", permission.range().key())
                .bytes("range_end", permission.range().end());
    }

    private static void write(EtcdJson json, WatchEvent event) {
        json.number("type", event.type() == WatchEvent.Type.DELETE ? 1 : 0)
                .object("kv", pair -> write(pair, event.pair()));
        KeyValue previous = event.previous();
        if (previous != null) {
            json.object("prev_kv", pair -> write(pair, previous));
        }
    }

    private static void write(EtcdJson json, GetResult result) {
        json.object("header", header -> write(header, result.header()))
                .objects("kvs", result.pairs(), JsonFormat::write)
                .flag("more", result.more())
                .number("count", result.count());
    }

    private static void write(EtcdJson json, PutResult result) {
        json.object("header", header -> write(header, result.header()));
        KeyValue previous = result.previous();
        if (previous != null) {
            json.object("prev_kv", pair -> write(pair, previous));
        }
    }

    private static void write(EtcdJson json, DeleteResult result) {
        json.object("header", header -> write(header, result.header()))
                .number("deleted", result.deleted())
                .objects("prev_kvs", result.previous(), JsonFormat::write);
    }

    private static void write(EtcdJson json, TxnResult result) {
        json.object("header", header -> write(header, result.header()))
                .flag("succeeded", result.succeeded())
                .objects("responses", result.results(), (each, op) -> each.object("Response", in -> write(in, op)));
    }

    private static void write(EtcdJson json, OpResult result) {
        switch (result) {
            case GetResult get -> json.object("ResponseRange", in -> write(in, get));
            case PutResult put -> json.object("ResponsePut", in -> write(in, put));
            case DeleteResult delete -> json.object("ResponseDeleteRange", in -> write(in, delete));
            case TxnResult txn -> json.object("ResponseTxn", in -> write(in, txn));
        }
    }

    private static void write(EtcdJson json, Header header) {
        json.unsigned("cluster_id", header.clusterId())
                .unsigned("member_id", header.memberId())
                .number("revision", header.revision())
                .unsigned("raft_term", header.raftTerm());
    }

    private void writeWithIds(EtcdJson json, Header header) {
        id(json, "cluster_id", header.clusterId());
        id(json, "member_id", header.memberId())
                .number("revision", header.revision())
                .unsigned("raft_term", header.raftTerm());
    }

    private EtcdJson id(EtcdJson json, String name, long id) {
        return text == ByteFormat.HEX ? json.hex(name, id) : json.unsigned(name, id);
    }

    private static void write(EtcdJson json, KeyValue pair) {
        json.bytes("key", pair.key())
                .number("create_revision", pair.createRevision())
                .number("mod_revision", pair.modRevision())
                .number("version", pair.version())
                .bytes("value", pair.value())
                .number("lease", pair.lease());
    }

    private void write(EtcdJson json, Member member) {
        id(json, "ID", member.id())
                .string("name", member.name())
                .strings("peerURLs", member.peerUrls())
                .strings("clientURLs", member.clientUrls())
                .flag("isLearner", member.role() == Member.Role.LEARNER);
    }

    private static void write(EtcdJson json, EndpointStatus status) {
        json.string("Endpoint", status.endpoint().toString());
        switch (status) {
            case EndpointStatus.Answered answered -> json.object("Status", in -> write(in, answered.status()));
            case EndpointStatus.Failed failed -> json.string("Error", failed.reason());
        }
    }

    private static void write(EtcdJson json, MemberStatus status) {
        json.object("header", header -> write(header, status.header()))
                .string("version", status.version())
                .number("dbSize", status.dbSize())
                .unsigned("leader", status.leader())
                .unsigned("raftIndex", status.raftIndex())
                .unsigned("raftTerm", status.raftTerm())
                .unsigned("raftAppliedIndex", status.raftAppliedIndex())
                .strings("errors", status.errors())
                .number("dbSizeInUse", status.dbSizeInUse())
                .flag("isLearner", status.role() == Member.Role.LEARNER)
                .string("storageVersion", status.storageVersion())
                .number("dbSizeQuota", status.dbSizeQuota())
                .object(
                        "downgradeInfo",
                        downgrade -> downgrade
                                .flag("enabled", !status.downgradeTarget().isEmpty())
                                .string("targetVersion", status.downgradeTarget()));
    }

    private static void write(EtcdJson json, EndpointHealth health) {
        json.string("endpoint", health.endpoint().toString())
                .literal("health", Boolean.toString(health.isHealthy()))
                .string("took", Durations.print(health.took()))
                .string("error", Objects.requireNonNullElse(health.problem(), ""));
    }

    private void line(String json) {
        print(json + "\n");
    }

    private void print(String json) {
        out.writeBytes(json.getBytes(StandardCharsets.UTF_8));
    }
}
