package io.raftkv.jepsen.replay;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The calls of a clock or of random numbers in the code of a state, from the constant pools of its class files (JVMS 4.4).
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

    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int METHOD_HANDLE = 15;

    /** The tags of constants with one index. The others that are not named above have four bytes. */
    private static final Set<Integer> WITH_ONE_INDEX = Set.of(CLASS, 8, 16, 19, 20);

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
                } else if (projectOf(callee).equals(projectOf(first))
                        && !isOfLibrary(callee, first)
                        && !owners.contains(callee)) {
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

    /** A class that also starts its server calls much of the library. */
    private static boolean isOfLibrary(String callee, String first) {
        return callee.startsWith("io/raftkv/") && !callee.startsWith(first.substring(0, first.lastIndexOf('/') + 1));
    }

    private static List<String> projectOf(String owner) {
        List<String> names = List.of(owner.split("/"));
        return names.subList(0, Math.min(PROJECT_NAMES, names.size() - 1));
    }

    private static String simple(String name) {
        return name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('$')) + 1);
    }

    /** Such as {@code java/lang/System.nanoTime}. None if the class file cannot be read. */
    private static List<String> callsIn(Class<?> neighbour, String owner) {
        try (InputStream file = neighbour.getResourceAsStream("/" + owner + ".class")) {
            return file == null
                    ? List.of()
                    : callsIn(new DataInputStream(new ByteArrayInputStream(file.readAllBytes())));
        } catch (IOException | RuntimeException unreadable) {
            return List.of();
        }
    }

    private static List<String> callsIn(DataInputStream in) throws IOException {
        in.skipNBytes(Long.BYTES); // magic and version
        int size = in.readUnsignedShort();
        var texts = new String[size];
        int[] first = new int[size];
        int[] second = new int[size];
        var methods = new ArrayList<Integer>();
        int index = 1;
        while (index < size) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case UTF8 -> texts[index] = in.readUTF();
                case LONG, DOUBLE -> in.skipNBytes(Long.BYTES);
                case METHOD_HANDLE -> in.skipNBytes(3);
                default -> {
                    first[index] = in.readUnsignedShort();
                    second[index] = WITH_ONE_INDEX.contains(tag) ? 0 : in.readUnsignedShort();
                }
            }
            if (tag == METHOD || tag == INTERFACE_METHOD) {
                methods.add(index);
            }
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        return methods.stream()
                .map(method -> texts[first[first[method]]] + "." + texts[first[second[method]]])
                .toList();
    }
}
