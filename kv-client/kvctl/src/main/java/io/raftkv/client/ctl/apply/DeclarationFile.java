package io.raftkv.client.ctl.apply;

import static io.raftkv.client.ctl.apply.Declaration.ROOT;

import com.google.protobuf.ByteString;
import io.raftkv.client.Credentials;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Member;
import io.raftkv.client.Permission;
import io.raftkv.common.command.YamlFile;
import io.raftkv.common.command.YamlValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link Declaration} from YAML, in UTF-8 or in UTF-16 with a byte order mark. The methods throw an {@link
 * IllegalArgumentException} whose message continues the name of the file.
 *
 * @param directory where relative paths of password files begin
 */
record DeclarationFile(Path directory) {

    static Declaration read(Path file) {
        return new DeclarationFile(file.toAbsolutePath().resolve("..").normalize()).parse(YamlFile.text(file));
    }

    Declaration parse(String text) {
        var file = YamlFile.parse(text)
                .fields("members", "roles", "users", "auth", "quota-backend-bytes", "keep-revisions", "alarms");
        var roles = file.optional("roles", DeclarationFile::roles);
        var users = file.optional("users", all -> users(all, roles));
        var auth = file.optional("auth", YamlValue::truth);
        var declared = new Declaration(
                file.optional("members", DeclarationFile::members),
                roles,
                users,
                auth,
                file.optional("quota-backend-bytes", quota -> quota.number(0)),
                file.optional("keep-revisions", kept -> kept.number(1)),
                file.optional("alarms", DeclarationFile::none) != null);
        if (Boolean.TRUE.equals(auth) && users != null && !users.containsKey(ROOT)) {
            throw file.required("auth").wrong("needs a user named root, or nobody could log in");
        }
        return declared;
    }

    private static List<Declaration.Server> members(YamlValue all) {
        var members = new ArrayList<Declaration.Server>();
        var names = new HashSet<String>();
        var urls = new HashSet<String>();
        for (YamlValue item : all.list()) {
            var member = item.fields("name", "peer-urls", "learner");
            String name = unique(member.required("name"), names);
            if (name.contains(",") || name.contains("=")) {
                throw member.required("name").wrong("must not contain '=' or ','");
            }
            var own = member.required("peer-urls").list().stream()
                    .map(url -> peerUrl(url, urls))
                    .toList();
            if (own.isEmpty()) {
                throw member.required("peer-urls").wrong("is empty");
            }
            boolean isLearner = Boolean.TRUE.equals(member.optional("learner", YamlValue::truth));
            members.add(new Declaration.Server(name, own, isLearner ? Member.Role.LEARNER : Member.Role.VOTER));
        }
        if (members.stream().noneMatch(member -> member.role() == Member.Role.VOTER)) {
            throw all.wrong("needs a member that is not a learner");
        }
        return members;
    }

    private static String peerUrl(YamlValue entry, Set<String> taken) {
        String url = MemberPlan.canonical(entry.text());
        if (!url.matches("https?://([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}")) {
            throw entry.wrong("must be a URL such as https://host:2380, not '" + entry.text() + "'");
        }
        if (!taken.add(url)) {
            throw entry.wrong("repeats " + url);
        }
        return url;
    }

    private static Map<String, List<Permission>> roles(YamlValue all) {
        var roles = new LinkedHashMap<String, List<Permission>>();
        var names = new HashSet<String>();
        for (YamlValue item : all.list()) {
            var role = item.fields("name", "permissions");
            var permissions = new LinkedHashMap<KeyRange, Permission>();
            for (YamlValue entry : role.list("permissions")) {
                var permission = permission(entry);
                if (permissions.put(permission.range(), permission) != null) {
                    throw entry.wrong(
                            "repeats the keys of an earlier one; use the type readwrite for both permissions");
                }
            }
            roles.put(unique(role.required("name"), names), List.copyOf(permissions.values()));
        }
        return roles;
    }

    private static Permission permission(YamlValue entry) {
        var permission = entry.fields("type", "key", "range-end", "prefix", "from-key");
        var type = switch (permission.required("type").text().toLowerCase(Locale.ROOT)) {
            case "read" -> Permission.Type.READ;
            case "write" -> Permission.Type.WRITE;
            case "readwrite" -> Permission.Type.READWRITE;
            default -> throw permission.required("type").wrong("must be read, write or readwrite");
        };
        String keys =
                String.join(" ", permission.all().keySet().stream().sorted().toList());
        var range = switch (keys) {
            case "key type" -> KeyRange.of(permission.required("key").word());
            case "prefix type" -> KeyRange.prefix(permission.required("prefix").text());
            case "from-key type" ->
                KeyRange.from(bytes(permission.required("from-key").text()));
            case "key range-end type" -> between(permission.required("key"), permission.required("range-end"));
            default -> throw entry.wrong("needs one of key, key with range-end, prefix and from-key");
        };
        return new Permission(type, range);
    }

    private static KeyRange between(YamlValue first, YamlValue end) {
        var range = KeyRange.between(bytes(first.word()), bytes(end.word()));
        if (ByteString.unsignedLexicographicalComparator().compare(range.key(), range.end()) >= 0) {
            throw end.wrong("must come after key");
        }
        return range;
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private Map<String, Declaration.User> users(YamlValue all, @Nullable Map<String, List<Permission>> roles) {
        var users = new LinkedHashMap<String, Declaration.User>();
        var names = new HashSet<String>();
        for (YamlValue item : all.list()) {
            var user = item.fields("name", "password-file", "roles");
            String name = unique(user.required("name"), names);
            var own = new LinkedHashSet<String>(name.equals(ROOT) ? List.of(ROOT) : List.of());
            for (YamlValue role : user.list("roles")) {
                if (roles != null
                        && !roles.containsKey(role.word())
                        && !role.word().equals(ROOT)) {
                    throw role.wrong("names the role '" + role.word() + "', which the file does not declare");
                }
                own.add(role.word());
            }
            var login = user.optional("password-file", file -> new Credentials(name, password(file)));
            users.put(name, new Declaration.User(login, own));
        }
        return users;
    }

    private String password(YamlValue file) {
        Path path = directory.resolve(file.word());
        List<String> lines;
        try {
            lines = YamlFile.text(path).replaceFirst("\\R+$", "").lines().toList();
        } catch (IllegalArgumentException unreadable) {
            throw file.wrong(path + " " + unreadable.getMessage());
        }
        if (lines.size() != 1) {
            throw file.wrong(path + " must have the password as its only line");
        }
        return lines.getFirst();
    }

    private static String none(YamlValue alarms) {
        if (!alarms.text().equalsIgnoreCase("none")) {
            throw alarms.wrong("can only be none");
        }
        return alarms.text();
    }

    private static String unique(YamlValue name, Set<String> taken) {
        if (!taken.add(name.word())) {
            throw name.wrong("'" + name.word() + "' occurs twice");
        }
        return name.word();
    }
}
