package io.raftkv.jepsen.nemesis;

import java.time.Duration;

/** A trigger: a moment that a fault can wait for. Most bugs show when a fault hits a cluster that is about to change something. */
public enum Moment {
    /** No moment: the fault happens at its time. */
    AT_ONCE(""),
    /** A server has just become leader. */
    ELECTION("election"),
    /** A part of a snapshot has just arrived at a server. */
    SNAPSHOT("snapshot"),
    /** Members are changing, so two majorities are needed. */
    MEMBERSHIP_CHANGE("membership-change");

    /** The longest time that a fault waits. After it, the fault happens without the moment. */
    public static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

    private final String text;

    Moment(String text) {
        this.text = text;
    }

    static Moment parse(String text) {
        for (Moment moment : values()) {
            if (moment != AT_ONCE && moment.text.equals(text)) {
                return moment;
            }
        }
        throw new IllegalArgumentException(
                "'" + text + "' must be " + ELECTION + ", " + SNAPSHOT + " or " + MEMBERSHIP_CHANGE);
    }

    @Override
    public String toString() {
        return text;
    }
}
