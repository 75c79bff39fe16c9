package io.raftkv.jepsen.node;

/** How time passed in a run of programs, which decides whether the run can be repeated. */
public enum Timing {
    /** All nodes took their time from the tester. */
    VIRTUAL("the nodes took their time from the tester, so the same seed gives the same run"),
    /** The nodes spoke only in response to a message. */
    IN_STEP("the nodes only responded to messages, so the same seed gives the same run unless they use random numbers"),
    /** A node has timers of its own, or the tester cannot tell when a node is done. */
    REAL("the nodes ran in real time, so the same seed gives the same faults and requests, but not the same run");

    private final String text;

    Timing(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
