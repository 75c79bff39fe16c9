package io.raftkv.jepsen.campaign;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** A cheap measure of the behaviour that a search has seen: the kinds of lines in the servers' logs. For one thread at a time. */
final class LogKinds {

    /** Times, numbers, ids, addresses and paths. */
    private static final Pattern VARIABLE = Pattern.compile("[\\w.:/-]*[\\d/][\\w.:/-]*");

    /** The end of a long line is mostly data. */
    private static final int TELLING_CHARACTERS = 120;

    private final Set<String> seen = new HashSet<>();

    /** Adds the logs of a run, and says how much of them was new. */
    String add(Collection<String> logs) {
        int before = seen.size();
        logs.stream().flatMap(String::lines).forEach(line -> {
            String kind = VARIABLE.matcher(line).replaceAll("").replaceAll("\\s+", " ");
            seen.add(kind.substring(0, Math.min(kind.length(), TELLING_CHARACTERS)));
        });
        return "the logs have " + (seen.size() - before) + " new kinds of lines, and " + seen.size() + " in all runs";
    }
}
