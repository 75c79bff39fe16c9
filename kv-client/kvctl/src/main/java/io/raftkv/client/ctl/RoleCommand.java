package io.raftkv.client.ctl;

import io.raftkv.client.Auth;
import io.raftkv.client.Header;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Permission;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.format.TableCells;
import io.raftkv.client.ctl.syntax.KeyArguments;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl role ...}. */
@Command(name = "role", description = "Manages roles, which are named sets of permissions.")
final class RoleCommand extends Subcommand {
    private static final String KEY = "The key, or the first key of a range.";
    private static final String END = "The end of the range, exclusive.";
    private static final String PREFIX = "Select all keys that begin with KEY.";
    private static final String FROM_KEY = "Select all keys greater than or equal to KEY.";

    @Command(description = "Adds a role.")
    int add(@Parameters(paramLabel = "ROLE") String role) {
        return change("Role " + role + " created", auth -> auth.addRole(role));
    }

    @Command(description = "Deletes a role, and takes it from all users.")
    int delete(@Parameters(paramLabel = "ROLE") String role) {
        return change("Role " + role + " deleted", auth -> auth.deleteRole(role));
    }

    @Command(description = "Shows the permissions of a role.")
    int get(@Parameters(paramLabel = "ROLE") String role) {
        return print((client, format) -> format.role(role, client.auth().permissionsOf(role)));
    }

    @Command(description = "Lists all roles.")
    int list() {
        return print((client, format) -> format.names("roles", client.auth().roles()));
    }

    @Command(name = "grant-permission", description = "Adds a permission to a role.")
    int grantPermission(
            @Parameters(index = "0", paramLabel = "ROLE") String role,
            @Parameters(index = "1", paramLabel = "TYPE", description = "read, write or readwrite.")
                    Permission.Type type,
            @Parameters(index = "2", paramLabel = "KEY", description = KEY) String key,
            @Parameters(index = "3", arity = "0..1", paramLabel = "RANGE_END", description = END) @Nullable String end,
            @Option(names = "--prefix", description = PREFIX) boolean prefix,
            @Option(names = "--from-key", description = FROM_KEY) boolean fromKey) {
        var permission = new Permission(type, range(key, end, prefix, fromKey));
        return change("Role " + role + " updated", auth -> auth.grantPermission(role, permission));
    }

    @Command(name = "revoke-permission", description = "Takes a permission from a role.")
    int revokePermission(
            @Parameters(index = "0", paramLabel = "ROLE") String role,
            @Parameters(index = "1", paramLabel = "KEY", description = KEY) String key,
            @Parameters(index = "2", arity = "0..1", paramLabel = "RANGE_END", description = END) @Nullable String end,
            @Option(names = "--prefix", description = PREFIX) boolean prefix,
            @Option(names = "--from-key", description = FROM_KEY) boolean fromKey) {
        KeyRange range = range(key, end, prefix, fromKey);
        return change(
                "Permission of " + TableCells.of(range) + " is revoked from role " + role,
                auth -> auth.revokePermission(role, range));
    }

    private KeyRange range(String key, @Nullable String end, boolean prefix, boolean fromKey) {
        return KeyArguments.range(key, end, prefix, fromKey, kvctl().words(), spec.commandLine());
    }

    private int change(String done, Function<Auth, Header> change) {
        return print((client, format) -> format.done(done, change.apply(client.auth())));
    }
}
