package io.raftkv.jepsen.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Runs one default search on the core of this class's loader. Given the beginning of its subject, it answers with the
 * broken guarantee, what the servers did, the run for the explorer and the lines of the way; or with nothing.
 */
public final class SubjectInside implements Function<String, List<String>> {

    @Override
    public List<String> apply(String subject) {
        Search search = Search.DEFAULTS.stream()
                .filter(known -> known.subject().startsWith(subject))
                .findFirst()
                .orElseThrow();
        var answer = new ArrayList<String>();
        new StateSpace(search.bounds())
                .lookingAhead()
                .search(progress -> progress.steps() < search.events())
                .ifPresent(found -> {
                    answer.addAll(List.of(found.guarantee(), found.what(), found.explorerRun()));
                    answer.addAll(found.way());
                });
        return answer;
    }
}
