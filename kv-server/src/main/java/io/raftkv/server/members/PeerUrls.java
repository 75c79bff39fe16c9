package io.raftkv.server.members;

import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The peer URLs of a member, and their text form in the Raft configuration. */
public final class PeerUrls {

    /** The peer URL of a member that was given none. */
    public static final String DEFAULT = "http://localhost:2380";

    private static final String SEPARATOR = ",";

    private PeerUrls() {}

    /** The text form in the Raft configuration. */
    public static String join(List<String> urls) {
        return String.join(SEPARATOR, urls);
    }

    /** Reverses {@link #join}; an empty text gives an empty list. */
    public static List<String> split(String joined) {
        return joined.isEmpty() ? List.of() : List.of(joined.split(SEPARATOR));
    }

    /** The URLs of all members but one, in a new set. */
    public static Set<Url> except(long member, Map<Long, String> addresses) {
        var urls = new LinkedHashSet<Url>();
        addresses.forEach((other, joined) -> {
            if (other != member) {
                split(joined).forEach(url -> urls.add(Url.parse("peer URL", url)));
            }
        });
        return urls;
    }

    /**
     * The same URLs in canonical form.
     *
     * @throws MemberException if the list is empty, or a URL is malformed or occurs twice
     */
    static List<String> canonical(List<String> urls) {
        try {
            return Url.parseList("peer URLs", String.join(SEPARATOR, urls)).stream()
                    .map(Url::toString)
                    .toList();
        } catch (StartRefusedException malformed) {
            throw new MemberException(MemberError.INVALID_URLS);
        }
    }
}
