package io.raftkv.jepsen.determinism;

import io.raftkv.jepsen.determinism.ClassCode.Call;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import java.lang.invoke.MethodType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the clocks that a state's {@code apply} can reach, by following its calls through the classes of its project. The real
 * clock hardly moves during a simulation, so no run would show that a state with a TTL diverges.
 */
final class ClockReads {
    private static final Pattern CLOCK = Pattern.compile("(java/lang/System\\.(nanoTime|currentTimeMillis)"
            + "|java/time/(\\w+\\.now|(Clock|InstantSource)\\.(instant|millis))|java/util/Calendar\\.getInstance)\\(.*"
            + "|java/util/(Date|GregorianCalendar)\\.<init>\\(\\)V");

    private final Class<?> state;
    private final Map<Class<?>, Optional<ClassCode>> codes = new HashMap<>();

    /** The classes whose objects the state may have, and on which a virtual call may thus end. */
    private final Set<Class<?>> created = new HashSet<>();

    private ClockReads(Class<?> state) {
        this.state = state;
    }

    /** Such as {@code System.nanoTime in Cache.expire}. */
    static SortedSet<String> ofApply(Class<?> state) {
        return new ClockReads(state).search();
    }

    private SortedSet<String> search() {
        addCreated(state);
        var open = new ArrayDeque<Call>();
        for (var method : state.getMethods()) {
            if (method.getName().equals("apply")) {
                String type = MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .descriptorString();
                open.add(new Call(nameOf(method.getDeclaringClass()), "apply", type));
            }
        }
        var seen = new HashSet<>(open);
        var clocks = new TreeSet<String>();
        while (!open.isEmpty()) {
            Call method = open.remove();
            var calls = load(method.owner()).flatMap(this::codeOf).flatMap(code -> code.callsOf(method));
            for (Call call : calls.flatMap(this::targetsOf).toList()) {
                if (CLOCK.matcher(call + call.type()).matches()) {
                    clocks.add(OutsideCalls.simple(call.toString()) + " in " + OutsideCalls.simple(method.owner()) + "."
                            + method.name());
                } else if (seen.add(call)) {
                    open.add(call);
                }
            }
        }
        return clocks;
    }

    private void addCreated(Class<?> type) {
        if (created.add(type)) {
            withSupertypes(type)
                    .flatMap(this::codeOf)
                    .flatMap(code -> code.calls().stream())
                    .map(Call::owner)
                    .filter(owner -> OutsideCalls.isOfProject(owner, nameOf(state)))
                    .flatMap(this::load)
                    // Other states, which a test around this one creates, are no part of it.
                    .filter(other -> !State.class.isAssignableFrom(other)
                            || Stream.of(type.getDeclaredFields())
                                    .anyMatch(field -> field.getType().isAssignableFrom(other)))
                    .toList()
                    .forEach(this::addCreated);
        }
    }

    /** The call itself, and the methods and lambdas to which it may be dispatched. */
    private Stream<Call> targetsOf(Call call) {
        var targets = new ArrayList<>(List.of(call));
        // A call of Object.toString, or of a constructor, says nothing about other classes.
        if (!call.name().startsWith("<") && !call.owner().equals(nameOf(Object.class))) {
            load(call.owner())
                    .forEach(owner -> created.forEach(type -> {
                        if (owner.isAssignableFrom(type)) {
                            withSupertypes(type)
                                    .flatMap(each -> declared(each, call))
                                    .findFirst()
                                    .ifPresent(targets::add);
                        }
                        withSupertypes(type)
                                .flatMap(this::codeOf)
                                .flatMap(code -> code.initialLambdasFor(call))
                                .forEach(targets::add);
                    }));
        }
        return targets.stream();
    }

    private Stream<Call> declared(Class<?> type, Call call) {
        var own = new Call(nameOf(type), call.name(), call.type());
        return codeOf(type).filter(code -> code.methods().contains(own)).map(code -> own);
    }

    private static Stream<Class<?>> withSupertypes(Class<?> type) {
        Stream<Class<?>> direct =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), direct.flatMap(ClockReads::withSupertypes));
    }

    private Stream<ClassCode> codeOf(Class<?> type) {
        return codes
                .computeIfAbsent(
                        type,
                        same -> OutsideCalls.isOfProject(nameOf(type), nameOf(state))
                                ? ClassCode.of(state, nameOf(type))
                                : Optional.empty())
                .stream();
    }

    private Stream<Class<?>> load(String name) {
        try {
            return Stream.of(Class.forName(name.replace('/', '.'), false, state.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError missing) {
            return Stream.empty();
        }
    }

    private static String nameOf(Class<?> type) {
        return type.getName().replace('.', '/');
    }
}
