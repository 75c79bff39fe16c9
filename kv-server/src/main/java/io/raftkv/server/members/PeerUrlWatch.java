package io.raftkv.server.members;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.config.Url;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this member's peer URLs in the cluster's configuration up to date. A member that has moved registers its new
 * URLs, if the others reach it there and the former ones no longer lead to it. So does one that has switched to TLS.
 * Otherwise the operator is warned that the
 * flag is ignored, or that no member connects to this new one. Checks until the server has a leader and a committed
 * configuration that contains it.
 *
 * @param reachedAt the addresses at which the other members currently reach this one
 */
public record PeerUrlWatch(
        RaftNode<?> node,
        List<Url> advertised,
        List<Url> listening,
        Supplier<Map<Long, String>> reachedAt,
        PeerClient peers,
        MemberChanges changes) {

    private static final Logger LOG = LoggerFactory.getLogger(PeerUrlWatch.class);

    /** How often to call {@link #look}. */
    public static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);

    /** Checks once, and returns whether to check again. May wait for other members. */
    public boolean look() {
        var status = node.status();
        if (hasChangedScheme(status)) {
            var former = registered(status).getFirst();
            register(status, List.of(new Url(advertised.getFirst().scheme(), former.host(), former.port())));
            return true;
        }
        if (hasDefaultUrlAlone(status)
                || (hasMoved(status, advertised, reachedAt.get().values()) && !isStillReachedAt(registered(status)))) {
            register(status, advertised);
            return true; // to check whether that has worked
        }
        var warning = warning(status, advertised, listening);
        if (!warning.isEmpty()) {
            LOG.warn("{}", warning);
        }
        return !isSettled(status);
    }

    private boolean hasChangedScheme(RaftStatus status) {
        return differs(status)
                && registered(status).stream()
                        .anyMatch(url -> url.scheme() != advertised.getFirst().scheme()
                                && url.sharesAddressWith(advertised.getFirst()));
    }

    /** As after a restore without flags. No other member could ever join at that URL. */
    private boolean hasDefaultUrlAlone(RaftStatus status) {
        return differs(status)
                && status.configuration().members().size() == 1
                && print(registered(status)).equals(PeerUrls.DEFAULT);
    }

    private boolean differs(RaftStatus status) {
        return isSettled(status) && !registered(status).equals(advertised);
    }

    private void register(RaftStatus status, List<Url> urls) {
        try {
            changes.move(status.self(), urls.stream().map(Url::toString).toList())
                    .join();
            LOG.info(
                    "this member has moved, and has registered its new peer URL with the cluster member={} former={} new={}",
                    Long.toHexString(status.self()),
                    print(registered(status)),
                    print(urls));
        } catch (CompletionException failed) {
            LOG.warn(
                    "this member has moved, but could not register its new peer URL and will try again; if that does not"
                            + " help, use kvctl member update {} --peer-urls={} reason=\"{}\"",
                    Long.toHexString(status.self()),
                    print(urls),
                    RaftNode.causeOf(failed).getMessage());
        }
    }

    /** Whether a server with this member's id answers at one of these URLs. */
    private boolean isStillReachedAt(List<Url> urls) {
        return peers.survey(urls).values().stream()
                .anyMatch(answer -> answer.getMemberId() == node.status().self());
    }

    private static boolean isSettled(RaftStatus status) {
        return status.leader() != 0
                && status.configurationIsCommitted()
                && status.configuration().contains(status.self());
    }

    /** This member's URLs in the cluster's configuration. */
    private static List<Url> registered(RaftStatus status) {
        var joined = status.configuration().addresses().getOrDefault(status.self(), "");
        return PeerUrls.split(joined).stream()
                .map(url -> Url.parse("peer URL", url))
                .toList();
    }

    /**
     * Whether the other members reach this one at its advertised URLs, but not at the registered ones.
     *
     * @param reachedAt {@code host:port} for each member that is connected and says so
     */
    static boolean hasMoved(RaftStatus status, List<Url> advertised, Collection<String> reachedAt) {
        return isSettled(status)
                && !reachedAt.isEmpty()
                && advertised.stream().map(Url::authority).toList().containsAll(reachedAt)
                && registered(status).stream().map(Url::authority).noneMatch(reachedAt::contains);
    }

    /** The warning for the operator, or an empty string. */
    static String warning(RaftStatus status, List<Url> advertised, List<Url> listening) {
        if (status.leader() == 0 && status.configuration().equals(Configuration.NONE)) {
            return "no other member has connected to this new member yet: they connect to " + print(advertised)
                    + ", and this server listens on " + print(listening)
                    + "; check --listen-peer-urls, firewalls, and that the cluster has a leader";
        }
        if (!isSettled(status)) {
            return "";
        }
        var known = registered(status);
        return known.stream().allMatch(url -> advertised.stream().anyMatch(url::isAliasOf))
                ? ""
                : "--initial-advertise-peer-urls=" + print(advertised)
                        + " is ignored because the cluster has the peer URL " + print(known)
                        + " for this member; to change it, use kvctl member update " + Long.toHexString(status.self())
                        + " --peer-urls="
                        + print(advertised);
    }

    private static String print(List<Url> urls) {
        return String.join(",", urls.stream().map(Url::toString).toList());
    }
}
