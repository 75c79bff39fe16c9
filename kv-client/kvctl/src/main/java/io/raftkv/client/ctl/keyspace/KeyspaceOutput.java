package io.raftkv.client.ctl.keyspace;

import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KeyspaceList.Keyspace;
import io.raftkv.client.KeyspaceList.Machine;
import io.raftkv.client.KeyspaceList.Replica;
import io.raftkv.client.KeyspaceOverview;
import io.raftkv.client.ctl.command.GlobalOptions;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.client.internal.EtcdJson;
import io.raftkv.common.command.AsciiTable;
import io.raftkv.common.command.Sizes;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** Prints the results of {@code kvctl keyspace}, in the requested format or else in {@code usual}. */
record KeyspaceOutput(GlobalOptions kvctl, WriteOut usual) {
    private static final List<String> KEYSPACE =
            List.of("Keyspace", "Condition", "Leader", "Replicas", "Quota", "Rate", "Wanted");
    private static final List<String> MACHINE =
            List.of("Machine", "Health", "Domain", "Drained", "Room", "Replicas", "Leaders");

    /** Prints the steps that a change causes. */
    void steps(List<String> steps) {
        switch (style()) {
            case JSON -> kvctl.println(EtcdJson.of(json -> json.strings("steps", steps)));
            case FIELDS -> steps.forEach(step -> field("Step", step));
            case SIMPLE, TABLE -> steps.forEach(step -> kvctl.println(ControlCharacters.escape(step)));
        }
    }

    /** A closing sentence. Programs have the exit code instead. */
    void done(String sentence) {
        if (style() == WriteOut.SIMPLE || style() == WriteOut.TABLE) {
            kvctl.println(ControlCharacters.escape(sentence));
        }
    }

    void list(KeyspaceOverview all) {
        if (style() == WriteOut.JSON) {
            kvctl.println(EtcdJson.of(json -> writeKeyspaces(json, all)));
        } else {
            print(
                    KEYSPACE,
                    all.list().keyspaces().stream().map(each -> row(each, all)).toList());
        }
    }

    void status(KeyspaceOverview overview) {
        KeyspaceList all = overview.list();
        if (style() == WriteOut.JSON) {
            kvctl.println(EtcdJson.of(
                    json -> writeKeyspaces(json, overview).objects("machines", all.machines(), KeyspaceOutput::write)));
            return;
        }
        list(overview);
        print(MACHINE, all.machines().stream().map(KeyspaceOutput::row).toList());
        steps(all.keyspaces().stream()
                .flatMap(keyspace -> keyspace.notes().stream().map(note -> keyspace.name() + ": " + note))
                .toList());
    }

    private void print(List<String> headings, List<List<String>> rows) {
        if (style() == WriteOut.FIELDS) {
            for (List<String> row : rows) {
                for (int column = 0; column < row.size(); column++) {
                    field(headings.get(column), row.get(column));
                }
                kvctl.println("");
            }
            return;
        }
        var printable = rows.stream()
                .map(row -> row.stream().map(ControlCharacters::escape).toList())
                .toList();
        if (style() == WriteOut.TABLE) {
            var upperCase = headings.stream()
                    .map(heading -> heading.toUpperCase(Locale.ROOT))
                    .toList();
            kvctl.println(AsciiTable.of(upperCase, printable).stripTrailing());
        } else {
            printable.forEach(row -> kvctl.println(String.join(", ", row)));
        }
    }

    private void field(String name, String value) {
        kvctl.println(EtcdJson.quote(name) + " : " + EtcdJson.quote(value));
    }

    private static List<String> row(Keyspace keyspace, KeyspaceOverview all) {
        int rate = rateOf(keyspace, all);
        return List.of(
                keyspace.name(),
                conditionOf(keyspace, all),
                keyspace.leader(),
                keyspace.replicas().stream()
                        .sorted(Comparator.comparing(Replica::machine))
                        .map(each -> each.machine() + (each.state().equals("voter") ? "" : "(" + each.state() + ")"))
                        .collect(Collectors.joining(" ")),
                keyspace.quotaBytes() == 0 ? "default" : Sizes.of(keyspace.quotaBytes()),
                rate == 0 ? "unlimited" : rate + "/s",
                Integer.toString(keyspace.wantedReplicas()));
    }

    private static List<String> row(Machine machine) {
        return List.of(
                machine.name(),
                machine.health(),
                machine.failureDomain(),
                Boolean.toString(machine.draining()),
                machine.roomBytes() == 0 ? "" : Sizes.of(machine.roomBytes()),
                Integer.toString(machine.replicas()),
                Integer.toString(machine.leaders()));
    }

    private static int rateOf(Keyspace keyspace, KeyspaceOverview all) {
        return all.rates().getOrDefault(keyspace.name(), 0);
    }

    private static EtcdJson writeKeyspaces(EtcdJson json, KeyspaceOverview all) {
        return json.objects("keyspaces", all.list().keyspaces(), (each, its) -> write(each, its, all));
    }

    private static void write(EtcdJson json, Keyspace keyspace, KeyspaceOverview all) {
        json.string("name", keyspace.name())
                .string("condition", conditionOf(keyspace, all))
                .number("wanted_replicas", keyspace.wantedReplicas())
                .number("quota_bytes", keyspace.quotaBytes())
                .number("rate", rateOf(keyspace, all))
                .string("leader", keyspace.leader())
                .objects(
                        "replicas",
                        keyspace.replicas(),
                        (each, replica) -> each.hex("id", replica.id())
                                .string("machine", replica.machine())
                                .string("state", replica.state()))
                .strings("notes", keyspace.notes());
    }

    private static void write(EtcdJson json, Machine machine) {
        json.hex("id", machine.id())
                .string("name", machine.name())
                .string("health", machine.health())
                .string("failure_domain", machine.failureDomain())
                .flag("draining", machine.draining())
                .number("room_bytes", machine.roomBytes())
                .number("replicas", machine.replicas())
                .number("leaders", machine.leaders());
    }

    private static String conditionOf(Keyspace keyspace, KeyspaceOverview all) {
        var alarms = all.alarms().getOrDefault(keyspace.name(), List.of());
        if (!alarms.isEmpty() && keyspace.condition() != KeyspaceList.Condition.NO_MAJORITY) {
            return alarms.contains("CORRUPT") ? "corrupt" : "full";
        }
        return keyspace.condition().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private WriteOut style() {
        return Objects.requireNonNullElse(kvctl.style(), usual);
    }
}
