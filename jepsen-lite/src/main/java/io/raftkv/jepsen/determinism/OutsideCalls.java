package io.raftkv.jepsen.determinism;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The calls of a clock or of random numbers in the code of a state, from its class files.
 * They only explain a difference that was found, because a state may also use a clock for its metrics.
 *
 * @param clocks such as {@code System.nanoTime in Counter}
 */
record OutsideCalls(SortedSet<String> clocks, SortedSet<String> randomNumbers) {
    private static final Pattern CLOCK = Pattern.compile("java/lang/System\\.(nanoTime|currentTimeMillis)"
            + "|java/time/\\w+\\.(now|system\\w*)|java/util/(Date\\.<init>|Calendar\\.getInstance)");
    private static final Pattern RANDOM = Pattern.compile("java/lang/(Strict)?Math\\.random"
            + "|java/util/(UUID\\.randomUUID|Collections\\.shuffle)|java/[\\w/]*Random(Generator)?\\.next\\w*");

    private static final int MAX_CLASSES = 200;

    /** A package shares this many names with another one of the same project, as in {@code com.example}. */
    private static final int PROJECT_NAMES = 2;

    private static final ClassValue<OutsideCalls> KNOWN = new ClassValue<>() {
        @Override
        protected OutsideCalls computeValue(Class<?> type) {
            return find(type);
        }
    };

    /** Those of a class, and of the classes of its project whose methods it calls. */
    static OutsideCalls of(Class<?> type) {
        return KNOWN.get(type);
    }

    /** A class around the state is usually a test, which also draws the commands. So it counts only if nothing else does. */
    private static OutsideCalls find(Class<?> type) {
        var found = new OutsideCalls(new TreeSet<>(), new TreeSet<>());
        String first = type.getName().replace('.', '/');
        String around = type.getNestHost().getName().replace('.', '/');
        var owners = new ArrayList<>(List.of(first));
        boolean callsAround = false;
        for (int i = 0; i < Math.min(owners.size(), MAX_CLASSES); i++) {
            for (String call : callsIn(type, owners.get(i))) {
                found.note(call, owners.get(i));
                String callee = call.substring(0, call.indexOf('.'));
                if (callee.equals(around)) {
                    callsAround = true;
                } else if (isOfProject(callee, first) && !owners.contains(callee)) {
                    owners.add(callee);
                }
            }
        }
        if (callsAround && found.clocks().isEmpty() && found.randomNumbers().isEmpty()) {
            callsIn(type, around).stream()
                    .filter(call -> !call.startsWith("java/util/random/RandomGenerator."))
                    .forEach(call -> found.note(call, around));
        }
        return found;
    }

    private void note(String call, String owner) {
        if (CLOCK.matcher(call).matches()) {
            clocks.add(simple(call) + " in " + simple(owner));
        } else if (RANDOM.matcher(call).matches()) {
            randomNumbers.add(simple(call) + " in " + simple(owner));
        }
    }

    /** Whether a class belongs to the project of the state's class. */
    static boolean isOfProject(String callee, String state) {
        return projectOf(callee).equals(projectOf(state)) && !isOfLibrary(callee, state);
    }

    /** A class that also starts its server calls much of the library. */
    private static boolean isOfLibrary(String callee, String first) {
        return callee.startsWith("io/raftkv/") && !callee.startsWith(first.substring(0, first.lastIndexOf('/') + 1));
    }

    private static List<String> projectOf(String owner) {
        List<String> names = List.of(owner.split("/"));
        return names.subList(0, Math.min(PROJECT_NAMES, names.size() - 1));
    }

    static String simple(String name) {
        return name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('$')) + 1);
    }

    /** Such as {@code java/lang/System.nanoTime}. None if the class file cannot be read. */
    private static List<String> callsIn(Class<?> neighbour, String owner) {
        return ClassCode.of(neighbour, owner).stream()
                .flatMap(code -> code.calls().stream())
                .map(ClassCode.Call::toString)
                .toList();
    }
}
