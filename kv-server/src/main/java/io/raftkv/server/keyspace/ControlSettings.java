package io.raftkv.server.keyspace;

import java.time.Duration;

/**
 * The settings of a machine's {@link ControlPlane}. All but the first apply while it leads the first keyspace.
 *
 * @param failureDomain the name of the machines that may fail together with this one, at most 63 characters; empty if
 *     it fails alone
 * @param replaceAfter how long a machine must be silent before its replicas are replaced; positive
 * @param calm how long a keyspace and the health of all machines must be unchanged before the keyspace is touched just
 *     for balance; not negative
 */
public record ControlSettings(String failureDomain, Duration replaceAfter, Duration calm) {

    /** No failure domain, ten minutes, and 30 seconds. */
    public static final ControlSettings DEFAULTS =
            new ControlSettings("", Duration.ofMinutes(10), Duration.ofSeconds(30));

    private static final int MAX_DOMAIN_CHARS = 63;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public ControlSettings {
        if (failureDomain.length() > MAX_DOMAIN_CHARS) {
            throw new IllegalArgumentException("a failure domain can have at most " + MAX_DOMAIN_CHARS + " characters");
        }
        if (!replaceAfter.isPositive() || calm.isNegative()) {
            throw new IllegalArgumentException(
                    "replaceAfter must be positive and calm must not be negative, but they are " + replaceAfter
                            + " and " + calm);
        }
    }

    /** These settings with another failure domain. */
    public ControlSettings withFailureDomain(String newFailureDomain) {
        return new ControlSettings(newFailureDomain, replaceAfter, calm);
    }

    /** These settings with another time until replicas are replaced. */
    public ControlSettings withReplaceAfter(Duration newReplaceAfter) {
        return new ControlSettings(failureDomain, newReplaceAfter, calm);
    }
}
