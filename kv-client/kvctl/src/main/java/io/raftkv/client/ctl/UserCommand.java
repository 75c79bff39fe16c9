package io.raftkv.client.ctl;

import io.raftkv.client.Auth;
import io.raftkv.client.Credentials;
import io.raftkv.client.Header;
import io.raftkv.client.ctl.command.PasswordInput;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl user ...}. */
@Command(name = "user", description = "Manages users.")
final class UserCommand extends Subcommand {
    private static final String INTERACTIVE =
            "Ask for the password on the terminal. With false, or without a terminal, read it from the standard input."
                    + " Default: true";

    @Command(description = "Adds a user.")
    int add(
            @Parameters(
                            paramLabel = "NAME[:PASSWORD]",
                            description = "The user. Without PASSWORD, the command asks for it.")
                    String user,
            @Option(names = "--new-user-password", paramLabel = "PASSWORD", description = "The password of the user.")
                    @Nullable
                    String password,
            @Option(
                            names = "--no-password",
                            description = "The user is identified only by the common name of a client certificate.")
                    boolean noPassword,
            @Option(
                            names = "--interactive",
                            arity = "0..1",
                            defaultValue = "true",
                            fallbackValue = "true",
                            description = INTERACTIVE)
                    boolean interactive) {
        if (noPassword) {
            return change("User " + user + " created", auth -> auth.addUserWithoutPassword(user));
        }
        int colon = password == null ? user.indexOf(':') : -1;
        var name = colon < 0 ? user : user.substring(0, colon);
        if (name.isEmpty()) {
            throw badUsage("the user name is empty");
        }
        var chosen = password;
        if (chosen == null) {
            chosen = colon < 0 ? newPassword(name, interactive) : user.substring(colon + 1);
        }
        var added = new Credentials(name, chosen);
        return change("User " + name + " created", auth -> auth.addUser(added));
    }

    private String newPassword(String user, boolean interactive) {
        return new PasswordInput(kvctl().in()).askForNew(user, interactive, spec.commandLine());
    }

    @Command(description = "Deletes a user.")
    int delete(@Parameters(paramLabel = "NAME") String user) {
        return change("User " + user + " deleted", auth -> auth.deleteUser(user));
    }

    @Command(description = "Shows the roles of a user.")
    int get(
            @Parameters(paramLabel = "NAME") String user,
            @Option(names = "--detail", description = "Show the permissions of the roles, too.") boolean detail) {
        try (var client = kvctl().connect()) {
            var roles = client.auth().rolesOf(user);
            var format = kvctl().format(WriteOut.SIMPLE);
            if (!detail) {
                format.user(user, roles);
                return 0;
            }
            kvctl().out().println("User: " + user);
            for (String role : roles.names()) {
                kvctl().out().println();
                format.role(role, client.auth().permissionsOf(role));
            }
        }
        return 0;
    }

    @Command(description = "Lists all users.")
    int list() {
        return print((client, format) -> format.names("users", client.auth().users()));
    }

    @Command(description = "Changes the password of a user.")
    int passwd(
            @Parameters(paramLabel = "NAME") String user,
            @Option(
                            names = "--interactive",
                            arity = "0..1",
                            defaultValue = "true",
                            fallbackValue = "true",
                            description = INTERACTIVE)
                    boolean interactive) {
        var changed = new Credentials(user, newPassword(user, interactive));
        return change("Password updated", auth -> auth.changePassword(changed));
    }

    @Command(name = "grant-role", description = "Gives a role to a user.")
    int grantRole(@Parameters(paramLabel = "NAME") String user, @Parameters(paramLabel = "ROLE") String role) {
        return change("Role " + role + " is granted to user " + user, auth -> auth.grantRole(user, role));
    }

    @Command(name = "revoke-role", description = "Takes a role from a user.")
    int revokeRole(@Parameters(paramLabel = "NAME") String user, @Parameters(paramLabel = "ROLE") String role) {
        return change("Role " + role + " is revoked from user " + user, auth -> auth.revokeRole(user, role));
    }

    private int change(String done, Function<Auth, Header> change) {
        return print((client, format) -> format.done(done, change.apply(client.auth())));
    }
}
