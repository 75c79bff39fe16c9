package io.raftkv.jepsen.mutant;

import io.raftkv.raft.mistake.Replacement;
import java.util.List;

/** Lets the tests of other packages plant the same mistakes. */
public final class PlantedChanges {

    private PlantedChanges() {}

    /** The changes of the one of the {@link ConsensusMistakes} whose name begins like this. */
    public static List<Replacement> ofConsensusMistake(String beginning) {
        return ConsensusMistakes.ALL.stream()
                .filter(mutant -> mutant.name().startsWith(beginning))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no mistake begins with '" + beginning + "'"))
                .bug();
    }
}
