package io.raftkv.client.ctl.cluster;

import io.raftkv.client.ctl.command.Subcommand;
import picocli.CommandLine.Command;

/** {@code kvctl alarm ...}. */
@Command(name = "alarm", description = "Lists and clears the alarms of the cluster.")
public final class AlarmCommand extends Subcommand {

    @Command(description = "Lists all active alarms.")
    int list() {
        return print((client, format) -> format.alarms(client.alarmList()));
    }

    @Command(description = "Clears all alarms, and prints them. Remove their causes first.")
    int disarm() {
        return print((client, format) -> format.alarms(client.alarmDisarm()));
    }
}
