package io.raftkv.raft.exercise.course;

/**
 * A method that a student writes.
 *
 * @param type simple name of its class
 * @param method its name
 * @param source where its rule stands: P is the Raft paper (extended version), D is Ongaro's dissertation
 * @param text what the method must do, in Markdown; the first sentence is the rule
 */
public record Task(String type, String method, String source, String text) {

    /** Such as {@code Follower.onTick}. */
    public String name() {
        return type + "." + method;
    }

    /** The rule in one sentence, with its source. */
    public String rule() {
        String first = text.replace('\n', ' ').split("\\.( |$)", 2)[0];
        return first.replace("`", "") + " (" + source + ")";
    }
}
