package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;
import static io.raftkv.jepsen.workload.internal.Etcd.bytes;

import io.raftkv.client.Auth;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Member;
import io.raftkv.jepsen.model.Accounts;
import io.raftkv.jepsen.model.Accounts.Grant;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Changes users and roles by commands and by declarations, and compares them with {@link Accounts}. */
final class UserSteps {
    private static final List<String> USERS = List.of("ann", "bob", "eve");
    private static final List<String> ROLES = List.of("dev", "ops", "web");

    /** In the order of their numbers in the API. */
    private static final List<String> TYPES = List.of("READ", "WRITE", "READWRITE");

    private final SequenceRun run;
    private final TestedStore store;
    private final Auth auth;
    private final AccessSteps access;
    private Accounts model = Accounts.NONE;

    UserSteps(SequenceRun run, TestedStore store) {
        this.run = run;
        this.store = store;
        this.auth = store.client.auth();
        this.access = new AccessSteps(run, store);
    }

    Map<String, SequenceRun.Step> steps() {
        return Map.of("users", this::users, "apply", this::apply, "tokens", access::tokens);
    }

    private void users() throws Exception {
        apply();
        String user = run.pick(USERS);
        String role = run.pick(ROLES);
        String type = run.pick(TYPES);
        var range = RandomRange.of(run);
        var keys = Map.of("permType", type, "key", range.key(), "rangeEnd", range.end());
        for (String change : List.of(
                "UserDelete: user delete " + user,
                "UserAdd: user add " + user + run.pick(List.of("", ":PASSWORD", " --new-user-password=PASSWORD")),
                "RoleAdd: role add " + role,
                "UserGrantRole: user grant-role " + user + " " + role,
                "RoleGrantPermission: role grant-permission " + role + " " + type + " " + range.words(),
                "AuthDisable: auth disable",
                "AuthEnable: auth enable",
                "UserChangePassword: user passwd --interactive=false " + user,
                "RoleRevokePermission: role revoke-permission " + role + " " + range.words(),
                "UserRevokeRole: user revoke-role " + user + " " + role,
                "RoleDelete: role delete " + role)) {
            String password = store.value() + ":" + model.revision();
            String[] parts = change.replace("PASSWORD", password).split(": ", 2);
            var request = new HashMap<String, Object>(keys);
            request.putAll(Map.of("user", user, "role", role, "password", password, "perm", keys));
            request.put("name", change.startsWith("User") ? user : role);
            var result = model.execute(parts[0], new EtcdMessage(request));
            store.kvctl(parts[1], password + "\n").require(result.answer().isEmpty() ? 0 : 1);
            model = result.accounts();
            requireModel(parts[1]);
            if (parts[0].matches("RoleGrantPermission|UserChangePassword")) {
                access.calls(model, user);
                requireOutputs(user, role);
            }
        }
    }

    private void requireModel(String command) {
        var seen = new HashMap<String, Object>();
        var expected = new HashMap<String, Object>(model.roles());
        model.users().forEach((name, user) -> expected.put("user " + name, user.roles()));
        auth.users()
                .names()
                .forEach(user ->
                        seen.put("user " + user, Set.copyOf(auth.rolesOf(user).names())));
        auth.roles().names().forEach(role -> seen.put(role, Set.copyOf(grantsOf(role))));
        requireEqual("the users and roles after kvctl " + command, seen, expected);
        requireEqual(
                "whether users are required after kvctl " + command,
                auth.status().enabled(),
                model.isEnabled());
    }

    private List<Grant> grantsOf(String role) {
        var grants = new ArrayList<Grant>();
        for (var each : auth.permissionsOf(role).permissions()) {
            String key = each.range().key().toStringUtf8();
            grants.add(new Grant(each.type().name(), key, each.range().end().toStringUtf8()));
        }
        return grants;
    }

    private void requireOutputs(String user, String role) {
        var roles = auth.rolesOf(user).names();
        var output = store.expect("user").in("s", "User: " + user, "Roles: " + String.join(" ", roles));
        output.in("j", roles.toArray()).in("f", '"' + String.join("\" \"", roles) + '"');
        output.in("t", user, String.join(", ", roles)).check("user get " + user, "");
        output = store.expect("auth").in("s", "Authentication Status: true", "AuthRevision: " + model.revision());
        output.in("jf", true).in("t", "enabled").in("jft", model.revision()).check("auth status", "");
        output = store.expect("role").in("s", "Role " + role, "KV Read:");
        var writable = new ArrayList<String>();
        for (var grant : grantsOf(role)) {
            String end = grant.rangeEnd();
            String keys = "[" + grant.key() + ", " + (end.equals("\0") ? "<open ended>" : end + ")");
            String prefix = end.equals(RandomRange.endOfPrefix(grant.key())) ? " (prefix " + grant.key() + ")" : "";
            String line = "\t" + (end.isEmpty() ? grant.key() : keys) + prefix;
            writable.add(grant.type().contains("WRITE") ? line : "");
            output.in("s", grant.type().contains("READ") ? line : "").in("f", grant.type());
            output.in("j", TYPES.indexOf(grant.type())).in("jf", bytes(grant.key()), bytes(end));
            output.in("t", role, grant.type().toLowerCase(Locale.ROOT));
            output.in("t", end.isEmpty() ? "key " + grant.key() : "range " + keys);
        }
        output.in("s", "KV Write:").in("s", writable.toArray()).check("role get " + role, "");
    }

    private void apply() throws Exception {
        var roles = new TreeMap<String, Set<Grant>>();
        var users = new TreeMap<String, Accounts.User>();
        int kept = run.random().nextInt(1, 4);
        for (int i = 0; i < kept + 4; i++) {
            store.client.put("filler", "");
        }
        long now = store.revision();
        String yaml = declareRoles(roles) + declareUsers(users, roles.keySet()) + declareMembers()
                + "auth: true\nalarms: none\nkeep-revisions: " + kept + "\n";
        run.note(yaml);
        long before = auth.status().revision();
        String plan = store.kvctl("diff -f -", yaml).require(1);
        plan = plan.replaceFirst("by hand: check the quota of member.*\n", ""); // the learner, which does not run
        requireEqual("the auth revision after kvctl diff", auth.status().revision(), before);
        String done = store.kvctl("apply -f " + Files.writeString(run.newPath("cluster.yaml"), yaml), "")
                .require(0);
        requireEqual("the changes of kvctl apply", done.replaceFirst("as declared after .*\n", ""), plan);
        requireEqual(
                "the output of a second kvctl diff",
                store.kvctl("diff -f -", yaml).require(0),
                "");
        roles.put("root", Set.of(new Grant("READWRITE", "", "\0")));
        users.put("root", new Accounts.User(null, 0, Set.of("root")));
        model = new Accounts(true, auth.status().revision(), 0, users, roles);
        requireModel("apply");
        requireEqual("the revision after kvctl apply", store.revision(), now);
        requireEqual("the oldest revision that kvctl apply keeps", store.pairs("any", now - kept), Map.of());
        requireRefusal("a read before keep-revisions", () -> store.pairs("any", now - kept - 1));
        requireEqual(
                "the members after kvctl apply",
                store.client.memberList().members().size(),
                3);
        access.calls(model, users.firstKey());
    }

    private String declareRoles(Map<String, Set<Grant>> roles) {
        var yaml = new StringBuilder("roles:\n");
        for (String role : allButOne(ROLES)) {
            yaml.append("- name: " + role + "\n  permissions:\n");
            var grants = new HashMap<KeyRange, Grant>();
            while (grants.size() < TYPES.size()) {
                var range = RandomRange.of(run);
                String type = run.pick(TYPES);
                if (grants.putIfAbsent(range.keys(), new Grant(type, range.key(), range.end())) == null) {
                    yaml.append("  - {type: " + type + ", " + range.yaml() + "}\n");
                }
            }
            roles.put(role, Set.copyOf(grants.values()));
        }
        return yaml.toString();
    }

    private String declareUsers(Map<String, Accounts.User> users, Set<String> roles) throws IOException {
        var yaml = new StringBuilder("users:\n- name: root\n");
        for (String user : allButOne(USERS)) {
            var own = roles.stream().filter(role -> run.chance(70)).toList();
            String password = store.value();
            var file = Files.writeString(run.newPath("password"), password + run.pick(List.of("", "\n", "\r\n")));
            yaml.append("- {name: " + user + ", roles: " + own + ", password-file: '" + file + "'}\n");
            users.put(user, new Accounts.User(password, 0, Set.copyOf(own)));
        }
        return yaml.toString();
    }

    /** Declares the present quota and members, and then adds a learner that {@code apply} must remove. */
    private String declareMembers() {
        long quota = store.client.status(store.cluster.endpoint(1)).dbSizeQuota();
        var yaml = new StringBuilder("quota-backend-bytes: " + Math.max(0, quota) + "\n");
        if (store.keyspace.isEmpty()) {
            yaml.append("members:\n");
            for (int server : TestedStore.SERVERS) {
                yaml.append("- {name: n" + server + ", peer-urls: ['" + store.cluster.peerUrl(server) + "']}\n");
            }
            store.client.memberAdd(List.of(store.cluster.peerUrl(4)), Member.Role.LEARNER);
        }
        return yaml.toString();
    }

    private List<String> allButOne(List<String> names) {
        String omitted = store.next(names.toString(), names);
        return names.stream().filter(name -> !name.equals(omitted)).toList();
    }
}
