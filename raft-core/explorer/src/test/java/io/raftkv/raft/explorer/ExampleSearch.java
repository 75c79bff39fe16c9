package io.raftkv.raft.explorer;

import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import java.io.IOException;

/**
 * A program for those who change the core or plant a new mistake: searches random runs for the shortest example of a
 * mistake. Its arguments are the seconds to search, the number of servers, and ids of mistakes; without ids, it searches
 * for all.
 */
final class ExampleSearch {

    private ExampleSearch() {}

    public static void main(String[] arguments) throws IOException {
        long nanos = Long.parseLong(arguments[0]) * 1_000_000_000;
        int size = Integer.parseInt(arguments[1]);
        for (Mistake bug : Mistakes.ALL) {
            boolean isWanted = arguments.length == 2;
            for (int i = 2; i < arguments.length; i++) {
                isWanted |= arguments[i].equals(bug.id());
            }
            if (isWanted) {
                search(bug, size, nanos);
            }
        }
    }

    private static void search(Mistake bug, int size, long nanos) throws IOException {
        RunFinder runs = ChangedCore.runs(bug.changes());
        String shortest = "";
        long begin = System.nanoTime();
        for (long seed = 0; System.nanoTime() - begin < nanos; seed++) {
            String found = runs.find(size, seed);
            if (!found.isEmpty() && (shortest.isEmpty() || found.length() < shortest.length())) {
                shortest = found;
                System.out.println(bug.id() + " " + runs.guaranteeBrokenBy(found) + ": " + found);
            }
        }
    }
}
