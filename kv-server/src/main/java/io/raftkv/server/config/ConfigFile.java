package io.raftkv.server.config;

import io.raftkv.common.UnicodeText;
import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;

/** Reads the YAML file with flags. It is UTF-8, or UTF-16 with a byte order mark. */
public final class ConfigFile {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigFile.class);

    private static final String CLIENT_SECTION = "client-transport-security";
    private static final String PEER_SECTION = "peer-transport-security";
    private static final String SOCKET_SECTION = "socket-options";
    private static final Set<String> SECTIONS = Set.of(CLIENT_SECTION, PEER_SECTION, SOCKET_SECTION);

    private static final Pattern COMMENT = Pattern.compile("(?:^|\\s)#.*");
    private static final String NO_BREAK_SPACE = "\u00A0";

    /** A value that starts with a curly quotation mark. YAML treats this mark as a letter. */
    private static final Pattern CURLY_QUOTE = Pattern.compile("(?:[:,\\[]|^\\s*-)\\s*[\u2018-\u201F]");

    /** Octal in YAML 1.1 but decimal in YAML 1.2 and on the command line. */
    private static final Pattern WITH_ZEROS = Pattern.compile("0\\d+");

    private final Path path;

    private ConfigFile(Path path) {
        this.path = path;
    }

    /**
     * The value of a flag.
     *
     * @param text the text in the file, such as {@code 010} or {@code no}
     * @param data the value for flags that are numbers or Booleans, such as {@code false} for {@code no}
     */
    record Setting(String text, String data) {}

    /**
     * Reads the settings, by flag with leading dashes, in the order of the file.
     *
     * @throws StartRefusedException if the file cannot be read or is not a flat list of values
     */
    public static Map<String, Setting> read(Path path) {
        return new ConfigFile(path).settings();
    }

    private Map<String, Setting> settings() {
        var settings = new LinkedHashMap<String, Setting>();
        var content = parse(text());
        if (content == null) {
            LOG.warn("the configuration file has no settings, using the defaults file={}", path);
            return settings;
        }
        if (!(content instanceof Map<?, ?> entries)) {
            throw refused(": expected lines such as 'name: n1'", null);
        }
        addTo(settings, "", entries);
        // etcd reads these settings only from the sections, so a line outside them must not override one.
        entries.forEach((key, value) -> {
            if (isSection(key) && value instanceof Map<?, ?> inner) {
                addTo(settings, nameOf(key), inner);
            }
        });
        return settings;
    }

    /** A name without a value is the same as no line. */
    private void addTo(Map<String, Setting> settings, String section, Map<?, ?> entries) {
        entries.forEach((key, value) -> {
            var name = nameOf(key);
            if (value != null && !(section.isEmpty() && isSection(key) && value instanceof Map)) {
                settings.put(IgnoredFlags.currentName("--" + flagOf(section, name)), setting(name, value));
            }
        });
    }

    private static boolean isSection(Object key) {
        return SECTIONS.contains(nameOf(key));
    }

    private static String nameOf(Object key) {
        return key instanceof Setting flag ? flag.text() : String.valueOf(key);
    }

    /** etcd's file has some flags in sections, where their names are shorter, and one that is spelt differently. */
    private static String flagOf(String section, String name) {
        return switch (section) {
            case CLIENT_SECTION ->
                switch (name) {
                    case "crl-file" -> "client-crl-file";
                    case "allowed-hostname", "allowed-hostnames" -> "client-cert-allowed-hostname";
                    default -> name;
                };
            case PEER_SECTION ->
                switch (name) {
                    case "allowed-cn", "allowed-cns" -> "peer-cert-allowed-cn";
                    case "allowed-hostname", "allowed-hostnames" -> "peer-cert-allowed-hostname";
                    default -> name.startsWith("peer-") ? name : "peer-" + name;
                };
            case SOCKET_SECTION -> "socket-" + name;
            default -> name.equals("experimental-snapshot-catch-up-entries") ? "snapshot-catchup-entries" : name;
        };
    }

    private String text() {
        try {
            return UnicodeText.decode(Files.readAllBytes(path));
        } catch (UnicodeText.Malformed otherEncoding) {
            throw refused(" is not UTF-8 text: save it as UTF-8", otherEncoding);
        } catch (IOException unreadable) {
            throw refused(" cannot be read: " + FileTrouble.reason(unreadable), unreadable);
        }
    }

    private @Nullable Object parse(String text) {
        refuseLookalikes(text);
        try {
            var options = new LoaderOptions();
            options.setWarnOnDuplicateKeys(false); // the last one counts, as on the command line
            options.setWrappedToRootException(true); // a value that does not fit its tag causes other exceptions
            var documents = new ArrayList<@Nullable Object>();
            new Yaml(new SettingConstructor(options)).loadAll(text).forEach(documents::add);
            documents.removeIf(Objects::isNull); // templates leave empty ones
            if (documents.size() > 1) {
                throw refused(" has more than one document: remove the line --- between them", null);
            }
            return documents.isEmpty() ? null : documents.getFirst();
        } catch (StackOverflowError endless) {
            throw refused(" is not valid YAML: a key contains itself through an alias", null);
        } catch (YAMLException malformed) {
            var lines = String.valueOf(malformed.getMessage()).strip().replaceAll("\\s*\\R\\s*", "; ");
            throw refused(" is not valid YAML: " + lines, malformed);
        }
    }

    /** Refuses characters that look like YAML syntax but would become part of a name or value. */
    private void refuseLookalikes(String text) {
        int number = 0;
        for (var line : text.lines().toList()) {
            number++;
            var content = COMMENT.matcher(line).replaceFirst("");
            if (content.contains(NO_BREAK_SPACE)) {
                throw refused(": line " + number + " contains a no-break space: replace it with a space", null);
            }
            if (CURLY_QUOTE.matcher(content).find()) {
                throw refused(": line " + number + " contains a curly quotation mark: use \" or '", null);
            }
        }
    }

    private Setting setting(String name, @Nullable Object value) {
        if (value instanceof Setting setting) {
            return setting;
        }
        if (value instanceof List<?> list && list.stream().allMatch(Setting.class::isInstance)) {
            var items = list.stream().map(item -> ((Setting) item).text()).toList();
            return new Setting(String.join(",", items), String.join(",", items));
        }
        throw refused(": '" + name + "' must have a single value", null);
    }

    private StartRefusedException refused(String reason, @Nullable Exception cause) {
        return new StartRefusedException(ServerFlags.CONFIG_FILE.name() + " " + path + reason, cause);
    }

    /** Keeps the text of each scalar, because YAML also reads names such as {@code 1_000} and {@code no} as data. */
    private static final class SettingConstructor extends SafeConstructor {

        SettingConstructor(LoaderOptions options) {
            super(options);
        }

        /** Helm and other templates write large whole numbers as {@code 8.589934592e+09}. */
        private static String plain(Object data) {
            return data instanceof Double number && number == Math.rint(number) && Math.abs(number) < Long.MAX_VALUE
                    ? Long.toString(number.longValue())
                    : data.toString();
        }

        @Override
        protected @Nullable Object constructObject(Node node) {
            var data = super.constructObject(node);
            if (!(node instanceof ScalarNode scalar) || data == null) {
                return data;
            }
            var text = scalar.getValue();
            return new Setting(text, WITH_ZEROS.matcher(text).matches() ? text : plain(data));
        }
    }
}
