package io.raftkv.server.config;

import at.favre.lib.crypto.bcrypt.BCrypt;

/**
 * How clients prove their identity. Whether they must do so is stored in the cluster, and not set by a flag.
 *
 * @param tokens what clients receive for their password; the same on all members
 * @param bcryptCost the cost of hashing a new password; each increment doubles the time
 * @param commonNames what the common name of a client's certificate means
 */
public record AuthSettings(TokenSettings tokens, int bcryptCost, CommonNames commonNames) {

    /** What the common name of a client's certificate means. */
    public enum CommonNames {
        /** A client without a token is the user of that name. */
        IDENTIFY_USERS,
        IGNORED
    }

    /** Longer times overflow in milliseconds. */
    private static final long MAX_TTL_SECONDS = Long.MAX_VALUE / 1_000;

    /** etcd's defaults: simple tokens, a cost of 10, and users only by tokens. */
    public static final AuthSettings DEFAULTS = new AuthSettings(TokenSettings.Simple.DEFAULT, 10, CommonNames.IGNORED);

    /**
     * Checks the values.
     *
     * @throws StartRefusedException if a value is out of bounds
     */
    public AuthSettings {
        if (bcryptCost < BCrypt.MIN_COST || bcryptCost > BCrypt.MAX_COST) {
            throw new StartRefusedException(
                    "--bcrypt-cost " + bcryptCost + ": must be between " + BCrypt.MIN_COST + " and " + BCrypt.MAX_COST);
        }
        long seconds = tokens.ttl().toSeconds();
        if (seconds < 1) {
            throw new StartRefusedException("--auth-token-ttl, or the ttl in --auth-token: must be at least 1 s");
        }
        if (seconds > MAX_TTL_SECONDS) {
            throw new StartRefusedException("--auth-token-ttl " + seconds + ": must be at most " + MAX_TTL_SECONDS);
        }
    }
}
