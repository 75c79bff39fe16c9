package io.raftkv.server.localcluster;

import java.util.Map;

/**
 * A fault of a link or a clock that is in force.
 *
 * @param text describes it for people
 * @param fields describe it for programs, with at least a {@code kind}
 */
record ActiveFault(String text, Map<String, ?> fields) {}
