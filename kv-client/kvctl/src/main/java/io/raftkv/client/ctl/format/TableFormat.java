package io.raftkv.client.ctl.format;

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
import io.raftkv.client.MemberList;
import io.raftkv.client.Names;
import io.raftkv.client.Permissions;
import io.raftkv.client.PutResult;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchEvents;
import io.raftkv.common.command.AsciiTable;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Prints all results as tables. */
public record TableFormat(PrintStream out, ByteFormat text) implements OutputFormat {
    private static final List<String> EVENT =
            Stream.concat(Stream.of("EVENT"), TableCells.PAIR.stream()).toList();

    @Override
    public void get(Iterable<GetResult> pages, Shown shown) {
        switch (shown) {
            case PAIRS -> pairs(TableCells.PAIR, pages, pair -> TableCells.of(pair, text));
            case VALUES ->
                pairs(List.of("VALUE"), pages, pair -> TableCells.of(pair, text).subList(1, 2));
            case COUNT ->
                row(List.of("COUNT"), Long.toString(pages.iterator().next().count()));
        }
    }

    @Override
    public void put(PutResult result) {
        row(List.of("RESULT", "REVISION"), "OK", Long.toString(result.header().revision()));
        if (result.previous() != null) {
            pairs(List.of(result.previous()));
        }
    }

    @Override
    public void delete(DeleteResult result) {
        row(
                List.of("DELETED", "REVISION"),
                Long.toString(result.deleted()),
                Long.toString(result.header().revision()));
        if (!result.previous().isEmpty()) {
            pairs(result.previous());
        }
    }

    @Override
    public void txn(TxnResult result) {
        row(List.of("RESULT"), result.succeeded() ? "SUCCESS" : "FAILURE");
        result.results().forEach(this::result);
    }

    @Override
    public void members(MemberList result) {
        rows(TableCells.MEMBER, result.members(), TableCells::of);
    }

    @Override
    public void status(List<EndpointStatus> statuses, Columns columns) {
        rows(TableCells.headings(columns), statuses, status -> TableCells.of(status, columns));
    }

    @Override
    public void health(List<EndpointHealth> checked) {
        rows(
                List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"),
                checked,
                health -> List.of(
                        health.endpoint().toString(),
                        Boolean.toString(health.isHealthy()),
                        Durations.print(health.took()),
                        Objects.requireNonNullElse(health.problem(), "")));
    }

    @Override
    public void alarms(AlarmList result) {
        rows(
                List.of("MEMBER", "ALARM"),
                result.alarms(),
                alarm ->
                        List.of(Long.toHexString(alarm.memberId()), alarm.type().name()));
    }

    @Override
    public void hashes(List<EndpointHash> hashes) {
        rows(TableCells.HASH, hashes, TableCells::of);
    }

    @Override
    public void events(WatchEvents result) {
        rows(
                EVENT,
                result.events(),
                event -> Stream.concat(Stream.of(event.type().name()), TableCells.of(event.pair(), text).stream())
                        .toList());
        out.flush();
    }

    @Override
    public void granted(LeaseGrantResult result) {
        row(List.of("LEASE", "TTL"), TableCells.lease(result.id()), seconds(result.ttl()));
    }

    @Override
    public void revoked(long lease, LeaseRevokeResult result) {
        row(List.of("LEASE", "RESULT"), TableCells.lease(lease), "revoked");
    }

    @Override
    public void keptAlive(LeaseKeepAliveResult result) {
        row(List.of("LEASE", "TTL"), TableCells.lease(result.id()), seconds(result.ttl()));
        out.flush();
    }

    @Override
    public void ended(long lease) {
        row(List.of("LEASE", "RESULT"), TableCells.lease(lease), "expired or revoked");
    }

    @Override
    public void timeToLive(LeaseTimeToLiveResult result, boolean keys) {
        row(
                List.of("LEASE", "TTL", "REMAINING", "KEYS"),
                TableCells.lease(result.id()),
                seconds(result.granted()),
                result.remaining() == null ? "expired" : seconds(result.remaining()),
                keys ? TableCells.joined(result.keys(), text).toStringUtf8() : "");
    }

    @Override
    public void leases(LeaseListResult result) {
        rows(List.of("LEASE"), result.ids(), id -> List.of(TableCells.lease(id)));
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
        rows(List.of(kind.toUpperCase(Locale.ROOT)), result.names(), List::of);
    }

    @Override
    public void user(String user, Names roles) {
        row(List.of("USER", "ROLES"), user, String.join(", ", roles.names()));
    }

    @Override
    public void role(String role, Permissions result) {
        rows(
                List.of("ROLE", "PERMISSION", "KEYS"),
                result.permissions(),
                permission -> List.of(
                        role, permission.type().name().toLowerCase(Locale.ROOT), TableCells.of(permission.range())));
    }

    private static String seconds(Duration time) {
        return time.toSeconds() + " s";
    }

    private void row(List<String> headings, String... cells) {
        print(headings, row -> row.accept(List.of(cells)));
    }

    private void pairs(List<KeyValue> pairs) {
        rows(TableCells.PAIR, pairs, pair -> TableCells.of(pair, text));
    }

    private <T> void rows(List<String> headings, List<T> items, Function<T, List<String>> cells) {
        print(headings, row -> items.forEach(item -> row.accept(cells.apply(item))));
    }

    private void pairs(List<String> headings, Iterable<GetResult> pages, Function<KeyValue, List<String>> cells) {
        print(headings, row -> pages.forEach(page -> page.pairs().forEach(pair -> row.accept(cells.apply(pair)))));
    }

    private void print(List<String> headings, Consumer<Consumer<List<String>>> rows) {
        AsciiTable.write(headings, rows, line -> out.writeBytes(line.getBytes(StandardCharsets.UTF_8)));
    }
}
