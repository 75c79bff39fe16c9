package io.raftkv.server.config;

import java.util.ArrayList;
import java.util.List;

/**
 * One entry of {@code --initial-cluster}.
 *
 * @param name the member's {@code --name}
 * @param peerUrl where the other members can reach it
 */
public record InitialMember(String name, Url peerUrl) {

    private static final String FLAG = "--initial-cluster";

    /**
     * Parses {@code name=url,name=url,...}. Accepts a comma at the end and repeated entries, because templates
     * produce both.
     *
     * @throws StartRefusedException if an entry is malformed, or two different entries have the same name or URL
     */
    public static List<InitialMember> parseList(String text) {
        var members = new ArrayList<InitialMember>();
        for (var entry : text.replaceFirst(",\\s*$", "").split(",", -1)) {
            int equals = entry.indexOf('=');
            if (equals <= 0) {
                throw new StartRefusedException(FLAG + " '" + entry + "': expected name=http://host:port");
            }
            var name = entry.substring(0, equals).strip();
            var url = Url.parse(FLAG, entry.substring(equals + 1).strip());
            if (members.contains(new InitialMember(name, url))) {
                continue;
            }
            for (var other : members) {
                if (other.name.equals(name)) {
                    throw new StartRefusedException(FLAG + " contains the name " + name
                            + " twice: each member needs its own name and has one peer URL");
                }
                if (other.peerUrl.equals(url)) {
                    throw new StartRefusedException(FLAG + " has " + url + " for both " + other.name + " and " + name
                            + ": each member needs its own peer URL");
                }
            }
            members.add(new InitialMember(name, url));
        }
        return List.copyOf(members);
    }

    @Override
    public String toString() {
        return name + "=" + peerUrl;
    }
}
