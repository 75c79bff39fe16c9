package io.raftkv.client.ctl;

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
import io.raftkv.client.MemberAddResult;
import io.raftkv.client.MemberList;
import io.raftkv.client.Names;
import io.raftkv.client.OpResult;
import io.raftkv.client.Permissions;
import io.raftkv.client.PutResult;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchEvents;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Prints all results as tables. */
final class TableFormat implements Format {
    private static final List<String> EVENT =
            Stream.concat(Stream.of("EVENT"), Cells.PAIR.stream()).toList();

    private final PrintStream out;
    private final Text text;

    TableFormat(PrintStream out, Text text) {
        this.out = out;
        this.text = text;
    }

    @Override
    public void get(Iterable<GetResult> pages, Shown shown) {
        switch (shown) {
            case PAIRS -> pairs(Cells.PAIR, pages, pair -> Cells.of(pair, text));
            case VALUES ->
                pairs(List.of("VALUE"), pages, pair -> Cells.of(pair, text).subList(1, 2));
            case COUNT ->
                row(List.of("COUNT"), Long.toString(pages.iterator().next().count()));
        }
    }

    @Override
    public void put(PutResult result) {
        print(new Table(
                List.of("RESULT", "REVISION"),
                List.of(List.of("OK", Long.toString(result.header().revision())))));
        if (result.previous() != null) {
            pairs(List.of(result.previous()));
        }
    }

    @Override
    public void delete(DeleteResult result) {
        print(new Table(
                List.of("DELETED", "REVISION"),
                List.of(List.of(
                        Long.toString(result.deleted()),
                        Long.toString(result.header().revision())))));
        if (!result.previous().isEmpty()) {
            pairs(result.previous());
        }
    }

    @Override
    public void txn(TxnResult result) {
        print(new Table(List.of("RESULT"), List.of(List.of(result.succeeded() ? "SUCCESS" : "FAILURE"))));
        for (OpResult each : result.results()) {
            switch (each) {
                case GetResult get -> get(get, Shown.PAIRS);
                case PutResult put -> put(put);
                case DeleteResult delete -> delete(delete);
                case TxnResult txn -> txn(txn);
            }
        }
    }

    @Override
    public void members(MemberList result) {
        print(new Table(Cells.MEMBER, result.members().stream().map(Cells::of).toList()));
    }

    @Override
    public void added(MemberAddResult result, String name) {
        members(new MemberList(result.header(), result.members()));
    }

    @Override
    public void changed(String done, MemberList result) {
        members(result);
    }

    @Override
    public void status(List<EndpointStatus> statuses, Columns columns) {
        print(new Table(
                Cells.headings(columns),
                statuses.stream().map(status -> Cells.of(status, columns)).toList()));
    }

    @Override
    public void health(List<EndpointHealth> checked) {
        print(new Table(
                List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"),
                checked.stream()
                        .map(health -> List.of(
                                health.endpoint().toString(),
                                Boolean.toString(health.isHealthy()),
                                Durations.print(health.took()),
                                Objects.requireNonNullElse(health.problem(), "")))
                        .toList()));
    }

    @Override
    public void alarms(AlarmList result) {
        print(new Table(
                List.of("MEMBER", "ALARM"),
                result.alarms().stream()
                        .map(alarm -> List.of(
                                Long.toHexString(alarm.memberId()), alarm.type().name()))
                        .toList()));
    }

    @Override
    public void hashes(List<EndpointHash> hashes) {
        print(new Table(Cells.HASH, hashes.stream().map(Cells::of).toList()));
    }

    @Override
    public void events(WatchEvents result) {
        print(new Table(
                EVENT,
                result.events().stream()
                        .map(event -> Stream.concat(
                                        Stream.of(event.type().name()), Cells.of(event.pair(), text).stream())
                                .toList())
                        .toList()));
        out.flush();
    }

    @Override
    public void granted(LeaseGrantResult result) {
        row(List.of("LEASE", "TTL"), Cells.lease(result.id()), seconds(result.ttl()));
    }

    @Override
    public void revoked(long lease, LeaseRevokeResult result) {
        row(List.of("LEASE", "RESULT"), Cells.lease(lease), "revoked");
    }

    @Override
    public void keptAlive(LeaseKeepAliveResult result) {
        row(List.of("LEASE", "TTL"), Cells.lease(result.id()), seconds(result.ttl()));
        out.flush();
    }

    @Override
    public void ended(long lease) {
        row(List.of("LEASE", "RESULT"), Cells.lease(lease), "expired or revoked");
    }

    @Override
    public void timeToLive(LeaseTimeToLiveResult result, boolean keys) {
        row(
                List.of("LEASE", "TTL", "REMAINING", "KEYS"),
                Cells.lease(result.id()),
                seconds(result.granted()),
                result.remaining() == null ? "expired" : seconds(result.remaining()),
                keys ? Cells.joined(result.keys(), text).toStringUtf8() : "");
    }

    @Override
    public void leases(LeaseListResult result) {
        print(new Table(
                List.of("LEASE"),
                result.ids().stream().map(id -> List.of(Cells.lease(id))).toList()));
    }

    @Override
    public void done(String done, Header result) {
        row(List.of("RESULT", "REVISION"), done, Long.toString(result.revision()));
    }

    @Override
    public void authStatus(AuthStatus result) {
        row(
                List.of("AUTHENTICATION", "AUTH REVISION"),
                result.enabled() ? "enabled" : "disabled",
                Long.toString(result.revision()));
    }

    @Override
    public void names(String kind, Names result) {
        print(new Table(
                List.of(kind.toUpperCase(Locale.ROOT)),
                result.names().stream().map(List::of).toList()));
    }

    @Override
    public void user(String user, Names roles) {
        row(List.of("USER", "ROLES"), user, String.join(", ", roles.names()));
    }

    @Override
    public void role(String role, Permissions result) {
        print(new Table(
                List.of("ROLE", "PERMISSION", "KEYS"),
                result.permissions().stream()
                        .map(permission -> List.of(
                                role, permission.type().name().toLowerCase(Locale.ROOT), Cells.of(permission.range())))
                        .toList()));
    }

    private static String seconds(Duration time) {
        return time.toSeconds() + " s";
    }

    private void row(List<String> headings, String... cells) {
        print(new Table(headings, List.of(List.of(cells))));
    }

    private void pairs(List<KeyValue> pairs) {
        print(new Table(
                Cells.PAIR, pairs.stream().map(pair -> Cells.of(pair, text)).toList()));
    }

    private void pairs(List<String> headings, Iterable<GetResult> pages, Function<KeyValue, List<String>> cells) {
        Table.write(
                headings,
                row -> pages.forEach(page -> page.pairs().forEach(pair -> row.accept(cells.apply(pair)))),
                line -> out.writeBytes(line.getBytes(StandardCharsets.UTF_8)));
    }

    private void print(Table table) {
        out.writeBytes(table.toString().getBytes(StandardCharsets.UTF_8));
    }
}
