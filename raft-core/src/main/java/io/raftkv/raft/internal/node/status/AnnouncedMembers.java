package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ConfigurationEntry;
import io.raftkv.raft.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces the members of the latest configuration to the transport, which connects to them, and to the metrics and
 * the log.
 */
public final class AnnouncedMembers {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.AnnouncedMembers");

    private final long self;
    private final Transport transport;
    private final Map<Long, String> given;
    private final Consumer<Configuration> gauges;
    private Configuration announced = Configuration.NONE;

    /** @param given addresses that are tried in addition to those in the configuration */
    public AnnouncedMembers(long self, Transport transport, Map<Long, String> given, Consumer<Configuration> gauges) {
        this.self = self;
        this.transport = transport;
        this.given = given;
        this.gauges = gauges;
    }

    /** Passes the configuration on if it differs from the last one. */
    @SuppressWarnings(
            "ReferenceEquality") // called after every step, when the configuration is nearly always the same object
    void observe(ConfigurationEntry latest) {
        Configuration before = announced;
        announced = latest.configuration();
        if (announced == before || announced.equals(before)) {
            return;
        }
        LOG.info(
                "members change from {} to {} index={} server={}",
                printed(before),
                printed(announced),
                latest.index(),
                Long.toHexString(self));
        for (long server : before.joining()) {
            if (announced.learners().contains(server)) {
                LOG.warn(
                        "new member did not catch up in ten rounds of replication and stays a learner, without a vote;"
                                + " promote it when clients write less member={} server={}",
                        Long.toHexString(server),
                        Long.toHexString(self));
            }
        }
        var addresses = new TreeMap<Long, String>();
        announced.members().forEach(member -> addresses.put(member, ""));
        addresses.putAll(announced.addresses());
        if (before.equals(Configuration.NONE)) {
            reportMoved(addresses);
        }
        given.forEach((member, address) -> addresses.computeIfPresent(
                member, (same, known) -> isMoved(known, address) ? known + "," + address : known));
        transport.setPeers(addresses);
        gauges.accept(announced);
    }

    /** The transport ignores the scheme. */
    private static boolean isMoved(String known, String address) {
        return !known.isBlank()
                && !address.isBlank()
                && !known.replace("https://", "http://").equals(address.replace("https://", "http://"));
    }

    /** Warns if the server was started with addresses that differ from those in the configuration. */
    private void reportMoved(SortedMap<Long, String> addresses) {
        var moved = new TreeMap<String, String>();
        addresses.forEach((member, known) -> {
            if (isMoved(known, given.getOrDefault(member, ""))) {
                moved.put(Long.toHexString(member), known + " not " + given.get(member));
            }
        });
        if (!moved.isEmpty()) {
            LOG.warn(
                    "the cluster's configuration takes precedence over the addresses that this server was started with,"
                            + " but it tries both. If the configuration is right, correct these addresses (--initial-cluster). Otherwise"
                            + " move the member (kvctl member update, or MembershipChange.Step.Move) addresses={} server={}",
                    moved,
                    Long.toHexString(self));
        }
    }

    /** Ids in hexadecimal, as operators see them everywhere. */
    private static String printed(Configuration configuration) {
        var text = new StringBuilder("voters ").append(hex(configuration.voters()));
        if (configuration.isJoint()) {
            text.append(" and old voters ").append(hex(configuration.oldVoters()));
        }
        if (!configuration.joining().isEmpty()) {
            text.append(" joining ").append(hex(configuration.joining()));
        }
        if (!configuration.learners().isEmpty()) {
            text.append(" learners ").append(hex(configuration.learners()));
        }
        return text.toString();
    }

    private static List<String> hex(List<Long> ids) {
        return ids.stream().map(Long::toHexString).toList();
    }
}
