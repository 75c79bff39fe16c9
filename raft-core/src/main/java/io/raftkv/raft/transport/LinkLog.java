package io.raftkv.raft.transport;

import static io.raftkv.raft.transport.GrpcTransportConfig.hex;

import io.grpc.Status;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.internal.transport.Lane;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs the state of one lane to one peer for the operator: connected, lost or unreachable. Each state is logged once,
 * however often the connection is retried. Failures of the snapshot lane are logged only while the consensus lane
 * works, because otherwise they are known already. Belongs to one event loop.
 */
final class LinkLog {

    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

    private final long peer;
    private final Lane lane;
    private final BooleanSupplier failureIsNews;

    /** For each address, the kind of trouble that was logged last. Attempts alternate between the addresses. */
    private final Map<String, String> knownTrouble = new HashMap<>();

    LinkLog(long peer, Lane lane, BooleanSupplier failureIsNews) {
        this.peer = peer;
        this.lane = lane;
        this.failureIsNews = failureIsNews;
    }

    /** The peer accepts messages. */
    void reached(String address) {
        boolean isNews = lane == Lane.CONSENSUS || !knownTrouble.isEmpty();
        knownTrouble.clear();
        log.atLevel(isNews ? Level.INFO : Level.DEBUG)
                .log("connected to peer peer={} lane={} address={}", hex(peer), lane, address);
    }

    /** The connection to the peer was lost. */
    void lost(String address, Status reason) {
        if (lane == Lane.CONSENSUS) {
            knownTrouble.put(address, trouble(reason));
        }
        boolean isExpected = String.valueOf(reason.getDescription()).endsWith(IncomingStreams.SHUTTING_DOWN);
        log.atLevel(lane != Lane.CONSENSUS ? Level.DEBUG : isExpected ? Level.INFO : Level.WARN)
                .log(
                        "lost connection to peer peer={} lane={} address={} reason=\"{}\"",
                        hex(peer),
                        lane,
                        address,
                        print(reason));
    }

    /** An attempt to connect has failed. */
    void failed(String address, Status reason) {
        if (knownTrouble.containsValue(trouble(reason)) || !failureIsNews.getAsBoolean()) {
            return;
        }
        knownTrouble.put(address, trouble(reason));
        log.warn(
                "{} peer={} lane={} address={} reason=\"{}\"",
                isRefusal(reason)
                        ? "peer refused the connection, will keep trying"
                        : "cannot reach peer, will keep trying",
                hex(peer),
                lane,
                address,
                print(reason));
    }

    /**
     * The kind of problem, of which each is logged once. All reasons why a peer is unreachable are one kind. Refusals,
     * TLS errors and faults of this server are separate kinds, because they need an operator.
     */
    private static String trouble(Status reason) {
        return isRefusal(reason) || isTls(reason) || isFault(reason) ? print(reason) : "unreachable";
    }

    /** Whether {@link PeerLink} caught an unexpected exception of its own. */
    private static boolean isFault(Status reason) {
        return reason.getCode() == Status.Code.INTERNAL && reason.getCause() != null;
    }

    private static boolean isRefusal(Status reason) {
        return reason.getCode() == Status.Code.FAILED_PRECONDITION || reason.getCode() == IncomingStreams.REMEMBERED;
    }

    private static boolean isTls(Status reason) {
        for (var cause = reason.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return true;
            }
        }
        return false;
    }

    private static String print(Status status) {
        var cause = status.getCause();
        if (cause != null) {
            return (isTls(status) ? "TLS failed: " : "") + Addresses.reason(cause);
        }
        var description = status.getDescription();
        return description != null
                ? Addresses.oneLine(description)
                : status.getCode().name();
    }
}
