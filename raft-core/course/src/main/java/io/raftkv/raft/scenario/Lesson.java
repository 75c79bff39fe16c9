package io.raftkv.raft.scenario;

/**
 * The texts of a {@link Scenario}. Paragraphs are separated by an empty line; lines are wrapped when they are printed.
 *
 * @param name name of the scenario on the command line: lower case, words joined by {@code -}
 * @param title the title
 * @param source the source with its section: P is the Raft paper (extended version), D is Ongaro's dissertation; {@code
 *     -} if it is in neither
 * @param introduction what the reader will see, and what to predict
 * @param explanation what happened, and why
 */
public record Lesson(String name, String title, String source, String introduction, String explanation) {}
