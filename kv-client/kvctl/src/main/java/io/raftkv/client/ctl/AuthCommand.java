package io.raftkv.client.ctl;

import io.raftkv.client.Auth;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.ctl.command.Subcommand;
import picocli.CommandLine.Command;

/** {@code kvctl auth ...}. */
@Command(name = "auth", description = "Decides whether clients need a user.")
final class AuthCommand extends Subcommand {
    private static final String ROOT = "root";
    private static final String NO_ROOT_ROLE = "etcdserver: root user does not have root role";
    private static final String ROLE_EXISTS = "etcdserver: role name already exists";

    @Command(
            description =
                    "Requires a user for each request. Add the user root before. It gets the role root, which may do"
                            + " everything, if it does not have it yet.")
    int enable() {
        return print((client, format) -> format.done("Authentication Enabled", enable(client.auth())));
    }

    private static io.raftkv.client.Header enable(Auth auth) {
        try {
            return auth.enable();
        } catch (RequestRefusedException refused) {
            if (!NO_ROOT_ROLE.equals(refused.getMessage())) {
                throw refused;
            }
        }
        try {
            auth.addRole(ROOT);
        } catch (RequestRefusedException refused) {
            if (!ROLE_EXISTS.equals(refused.getMessage())) {
                throw refused;
            }
        }
        auth.grantRole(ROOT, ROOT);
        return auth.enable();
    }

    @Command(description = "Lets everybody do everything. The users and roles remain.")
    int disable() {
        return print((client, format) ->
                format.done("Authentication Disabled", client.auth().disable()));
    }

    @Command(description = "Says whether clients need a user.")
    int status() {
        return print((client, format) -> format.authStatus(client.auth().status()));
    }
}
