package io.raftkv.interleaving;

import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Finds the fields that bytecode uses without a lock, or only after it has woken a loop. It does not distinguish locks, and assumes that a lambda runs where it
 * is created.
 */
final class LockAnalysis {

    private static final Pattern CONCURRENT = Pattern.compile(
            "java/util/concurrent/(atomic/|locks/|Concurrent|CopyOnWrite|\\w*Blocking|Semaphore|CountDownLatch).*");
    private static final Pattern NOT_THREAD_SAFE =
            Pattern.compile("java/util/\\w*(List|Map|Set|Deque|Queue|SplittableRandom)");
    private static final String ATOMIC = "java/util/concurrent/atomic/";

    private record Member(String owner, String name, String descriptor) {}

    private final Map<String, String> superclasses = new HashMap<>();
    private final Map<Member, MethodNode> methods = new HashMap<>();
    private final Map<Member, FieldNode> fields = new HashMap<>();

    /** The fields that change and are not volatile, or that hold a collection which is not thread-safe. */
    private final Set<Member> needLock = new HashSet<>();

    private final Set<Member> called = new HashSet<>();
    private final Set<Member> calledWithoutLock = new HashSet<>();
    private final Set<String> synchronizing = new TreeSet<>();
    private final Map<String, Map<String, String>> unguarded = new HashMap<>();

    LockAnalysis(List<ClassNode> classes) {
        for (var type : classes) {
            superclasses.put(type.name, type.superName);
            type.fields.forEach(field -> fields.put(new Member(type.name, field.name, field.desc), field));
            type.methods.forEach(method -> methods.put(new Member(type.name, method.name, method.desc), method));
        }
        methods.forEach((method, code) -> code.instructions.forEach(step -> classify(method, code, step)));
        methods.forEach(this::checkWakeUps);
        methods.forEach((method, code) -> {
            if (Modifier.isPublic(code.access) || !called.contains(method)) {
                enterWithoutLock(method);
            }
        });
    }

    /** The top-level classes that use a lock, an atomic, a volatile field or a concurrent collection. */
    Set<String> synchronizingClasses() {
        return synchronizing;
    }

    /** The unguarded fields of a top-level class and its nested classes, each with a method that uses it. */
    Map<String, String> unguardedFields(String className) {
        return unguarded.getOrDefault(className, Map.of());
    }

    private void classify(Member method, MethodNode code, AbstractInsnNode step) {
        Member target = targetOf(step);
        if (methods.containsKey(target)) {
            called.add(target);
        } else if (target != null
                && isWrite(step)
                && !isVolatile(target)
                && (!initializes(method, target) || createsPlainCollection(step.getPrevious()))) {
            needLock.add(target);
        }
        if (Modifier.isSynchronized(code.access)
                || step.getOpcode() == Opcodes.MONITORENTER
                || callsConcurrent(step, ".*")
                || isVolatile(target)) {
            synchronizing.add(SharedClasses.outerOf(method.owner()));
        }
    }

    private void enterWithoutLock(Member method) {
        var code = methods.get(method);
        if (Modifier.isSynchronized(code.access) || !calledWithoutLock.add(method)) {
            return;
        }
        var operations = new HashMap<Member, Set<String>>();
        for (var step : code.instructions) {
            Member target = targetOf(step);
            if (target == null || isLocked(code, step) || loadsMonitor(step)) {
                continue;
            }
            if (methods.containsKey(target)) {
                enterWithoutLock(target);
            } else if (!initializes(method, target)) {
                checkAccess(method, step, target, operations);
            }
        }
    }

    private void checkAccess(Member method, AbstractInsnNode step, Member field, Map<Member, Set<String>> operations) {
        String operation = isVolatile(field) ? (isWrite(step) ? "set" : "get") : atomicOperation(step, field);
        if (needLock.contains(field)) {
            report(field, "", method);
        }
        var seen = operations.computeIfAbsent(field, _ -> new HashSet<>());
        if (seen.add(operation) && seen.contains("get") && seen.contains("set")) {
            report(field, "(get+set)", method);
        }
    }

    /** A loop that is woken before its work is published may run at once, find nothing, and sleep again. */
    private void checkWakeUps(Member method, MethodNode code) {
        boolean hasWoken = false;
        for (var step : code.instructions) {
            Member target = targetOf(step);
            if (step instanceof MethodInsnNode call && call.name.matches("wake|takeTurn.*")) {
                hasWoken = true;
            } else if (step.getOpcode() >= Opcodes.IFEQ && step.getOpcode() <= Opcodes.RETURN) { // jumps and returns
                hasWoken = false;
            } else if (hasWoken
                    && fields.containsKey(target)
                    && (isWrite(step) || target.descriptor().startsWith("Ljava/util/"))) {
                report(target, "(after-wake)", method);
            }
        }
    }

    /** The method that is called on an atomic; empty for other fields. */
    private static String atomicOperation(AbstractInsnNode load, Member field) {
        int loaded = 0; // more than one in x.set(x.get() + 1)
        for (var step = load; step != null && field.descriptor().contains(ATOMIC); step = step.getNext()) {
            if (step instanceof FieldInsnNode other && other.desc.contains(ATOMIC)) {
                loaded++;
            } else if (step instanceof MethodInsnNode call && call.owner.startsWith(ATOMIC) && --loaded == 0) {
                return call.name;
            }
        }
        return "";
    }

    private void report(Member field, String suffix, Member method) {
        String outer = SharedClasses.outerOf(field.owner());
        String name = (field.owner() + "." + field.name()).substring(outer.length() + 1);
        unguarded
                .computeIfAbsent(outer, _ -> new TreeMap<>())
                .put(name + suffix, method.owner().replace('/', '.') + "." + method.name());
    }

    /** Both {@code synchronized} and {@code finally} compile to a handler for all exceptions, which here releases a lock. */
    private static boolean isLocked(MethodNode method, AbstractInsnNode step) {
        var code = method.instructions;
        return method.tryCatchBlocks.stream()
                .filter(block -> block.type == null
                        && code.indexOf(block.start) <= code.indexOf(step)
                        && code.indexOf(step) < code.indexOf(block.end))
                .flatMap(block -> Stream.<AbstractInsnNode>iterate(
                        block.handler,
                        next -> next != null && next.getOpcode() != Opcodes.ATHROW,
                        AbstractInsnNode::getNext))
                .anyMatch(next -> next.getOpcode() == Opcodes.MONITOREXIT || callsConcurrent(next, "unlock"));
    }

    /** The field or method of ours that an instruction uses; null if there is none. */
    private Member targetOf(AbstractInsnNode step) {
        return switch (step) {
            case FieldInsnNode field -> resolve(field.owner, field.name, field.desc);
            case MethodInsnNode call -> resolve(call.owner, call.name, call.desc);
            case InvokeDynamicInsnNode lambda
            when lambda.bsmArgs.length > 1 && lambda.bsmArgs[1] instanceof Handle body ->
                resolve(body.getOwner(), body.getName(), body.getDesc());
            default -> null;
        };
    }

    private Member resolve(String owner, String name, String descriptor) {
        var member = new Member(owner, name, descriptor);
        if (fields.containsKey(member) || methods.containsKey(member)) {
            return member;
        }
        return superclasses.containsKey(owner) ? resolve(superclasses.get(owner), name, descriptor) : null;
    }

    private boolean createsPlainCollection(AbstractInsnNode step) {
        return step instanceof MethodInsnNode call
                && call.name.equals("<init>")
                && NOT_THREAD_SAFE
                        .matcher(superclasses.getOrDefault(call.owner, call.owner))
                        .matches();
    }

    private boolean isVolatile(Member field) {
        return fields.containsKey(field) && Modifier.isVolatile(fields.get(field).access);
    }

    private static boolean initializes(Member method, Member field) {
        return method.name().endsWith("init>") && method.owner().equals(field.owner());
    }

    /** {@code synchronized (field)} loads the field, duplicates it, stores it, and only then takes the lock. */
    private static boolean loadsMonitor(AbstractInsnNode step) {
        return step.getNext().getOpcode() == Opcodes.DUP
                && step.getNext().getNext().getNext().getOpcode() == Opcodes.MONITORENTER;
    }

    private static boolean isWrite(AbstractInsnNode step) {
        return step.getOpcode() == Opcodes.PUTFIELD || step.getOpcode() == Opcodes.PUTSTATIC;
    }

    private static boolean callsConcurrent(AbstractInsnNode step, String name) {
        return step instanceof MethodInsnNode call
                && CONCURRENT.matcher(call.owner).matches()
                && call.name.matches(name);
    }
}
