package io.raftkv.raft.exercise.judge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Rewrites class files so that they report to {@code inside.TraceRecorder}. Tests, scenarios and searches are thus recorded in
 * the same way, and neither they nor the student's code need to know about it.
 */
final class Probes {

    private static final String TRACE_RECORDER = "io/raftkv/raft/exercise/inside/TraceRecorder";
    private static final String STATIC_FIELDS = "io/raftkv/raft/exercise/inside/StaticFields";
    private static final String RAFT = "io/raftkv/raft/core/Raft";
    private static final String SERVER = "io/raftkv/raft/world/ModelServer";

    /** Calls that go through {@code TraceRecorder}, which has a static method of the same name for each. */
    private static final List<String> WATCHED =
            List.of(RAFT + ".step", RAFT + ".replicate", SERVER + ".crash", SERVER + ".slowDown");

    /** Calls after which a run could not be repeated, or the judge could not go on. */
    private static final Pattern IMPURE = Pattern.compile(
            "java/("
                    + "lang/System\\.(nanoTime|currentTimeMillis|exit)|lang/Math\\.random|time/\\w+\\.now"
                    + "|util/(Splittable)?Random\\.<init>|util/concurrent/(ThreadLocalRandom|Executors|CompletableFuture).*"
                    + "|util/(UUID\\.randomUUID|Date\\.<init>|Calendar\\..*|random/RandomGenerator\\.(getDefault|of))|security/.*"
                    + "|time/(Clock|InstantSource)\\.system.*"
                    + "|lang/(Thread|Runtime|ProcessBuilder)\\..*|io/(File|InputStream).*|util/(Scanner|Timer).*|nio/file/.*|net/.*)");

    private Probes() {}

    /** The same class, whose steps of servers are recorded. */
    static byte[] aroundSteps(byte[] classFile) {
        String constants = new String(classFile, ISO_8859_1);
        if (!constants.contains(RAFT) && !constants.contains(SERVER)) {
            return classFile;
        }
        ClassNode type = read(classFile);
        type.methods.forEach(method -> watchCalls(method.instructions));
        return write(type);
    }

    /** The same class of a student's core, which also reports its lines, boxes and static fields, and prints to {@code TraceRecorder}. */
    static byte[] onEachLine(byte[] classFile) {
        ClassNode type = read(classFile);
        String file = type.sourceFile.replace(".java", "");
        type.methods.forEach(method -> watchLines(file, method));
        type.methods.forEach(method -> watchBoxesAndStaticFields(type.sourceFile, method));
        return write(type);
    }

    /** One message for each place where a class reads a clock, draws its own random numbers, or does I/O. */
    static List<String> impurities(byte[] classFile) {
        ClassNode type = read(classFile);
        var found = new ArrayList<String>();
        for (var method : type.methods) {
            int line = 0;
            for (AbstractInsnNode node : method.instructions) {
                if (node instanceof LineNumberNode number) {
                    line = number.line;
                } else if (calledBy(node) instanceof MethodInsnNode call && isImpure(call)) {
                    found.add(type.sourceFile + ":" + line + ": " + call.owner.replace('/', '.')
                            + (call.name.equals("<init>") ? "" : "." + call.name)
                            + " is not allowed, because every run must be repeatable. The core has no threads and no"
                            + " I/O; use raft.now() for the time, and raft.newElectionDeadline() for a random timeout");
                }
            }
        }
        return found;
    }

    /** For a method reference, the call that it stands for. */
    private static AbstractInsnNode calledBy(AbstractInsnNode node) {
        return node instanceof InvokeDynamicInsnNode dynamic
                        && dynamic.bsmArgs.length > 1
                        && dynamic.bsmArgs[1] instanceof Handle method
                ? new MethodInsnNode(Opcodes.INVOKESTATIC, method.getOwner(), method.getName(), method.getDesc())
                : node;
    }

    private static boolean isImpure(MethodInsnNode call) {
        String name = call.owner + "." + call.name;
        return IMPURE.matcher(name).matches()
                || (name + call.desc).equals("java/util/Collections.shuffle(Ljava/util/List;)V");
    }

    private static void watchCalls(InsnList code) {
        for (AbstractInsnNode node : code.toArray()) {
            if (!(node instanceof MethodInsnNode call)) {
                continue;
            }
            String name = call.owner + "." + call.name;
            if (WATCHED.contains(name)) {
                code.set(call, recorder(call.name, "(L" + call.owner + ";" + call.desc.substring(1)));
            } else if (name.equals(RAFT + ".<init>")) {
                code.insert(call, recorder("started", "(L" + RAFT + ";)V"));
                code.insert(call, new InsnNode(Opcodes.DUP));
            } else if (name.equals(RAFT + ".newElectionDeadline")) {
                code.insert(call, recorder("drawn", "(J)J"));
            }
        }
    }

    private static void watchLines(String file, MethodNode method) {
        InsnList code = method.instructions;
        Set<LabelNode> catches = method.tryCatchBlocks.stream()
                .filter(block -> block.type != null) // the handler of a finally can cover itself
                .map(block -> block.handler)
                .collect(Collectors.toSet());
        boolean isCatch = false;
        var passed = new HashSet<LabelNode>();
        int line = 0;
        boolean isNewLine = false;
        for (AbstractInsnNode node : code.toArray()) {
            if (node instanceof LabelNode label) {
                passed.add(label);
                isCatch |= catches.contains(label);
            } else if (node instanceof LineNumberNode number) {
                line = number.line;
                isNewLine = true;
            } else if (node.getOpcode() >= 0 && node.getOpcode() != Opcodes.NEW) { // frames refer to a NEW by its label
                boolean closesLoop = node instanceof JumpInsnNode jump && passed.contains(jump.label);
                if (isCatch) {
                    code.insertBefore(node, new InsnNode(Opcodes.DUP));
                    code.insertBefore(node, recorder("caught", "(Ljava/lang/Throwable;)V"));
                }
                if (isNewLine || closesLoop) {
                    code.insertBefore(node, new LdcInsnNode(file));
                    code.insertBefore(node, new LdcInsnNode(line));
                    code.insertBefore(node, recorder("line", "(Ljava/lang/String;I)V"));
                }
                isNewLine = false;
                isCatch = false;
                if (node instanceof FieldInsnNode field
                        && field.owner.equals("java/lang/System")
                        && field.desc.equals("Ljava/io/PrintStream;")) {
                    code.set(field, recorder("out", "()Ljava/io/PrintStream;"));
                } else if (node instanceof MethodInsnNode call && "printStackTrace()V".equals(call.name + call.desc)) {
                    code.insertBefore(call, recorder("out", "()Ljava/io/PrintStream;"));
                    call.desc = "(Ljava/io/PrintStream;)V";
                }
            }
        }
    }

    private static void watchBoxesAndStaticFields(String file, MethodNode method) {
        InsnList code = method.instructions;
        var atEnd = new InsnList(); // a static initializer may fill a table after it has assigned it
        int line = 0;
        for (AbstractInsnNode node : code.toArray()) {
            if (node instanceof LineNumberNode number) {
                line = number.line;
            } else if (node instanceof MethodInsnNode call
                    && (call.owner + "." + call.name + call.desc).startsWith("java/lang/Long.valueOf(J)")) {
                code.set(call, recorder("box", call.desc));
            } else if (node.getOpcode() == Opcodes.IF_ACMPEQ || node.getOpcode() == Opcodes.IF_ACMPNE) {
                code.insertBefore(node, new InsnNode(Opcodes.DUP2));
                code.insertBefore(node, recorder("compared", "(Ljava/lang/Object;Ljava/lang/Object;)V"));
            } else if (node instanceof FieldInsnNode field && field.getOpcode() == Opcodes.PUTSTATIC) {
                var name = new LdcInsnNode(file + ":" + line + ": the static field " + field.name);
                if (!method.name.equals("<clinit>")) {
                    code.insertBefore(node, name);
                    code.insertBefore(
                            node,
                            new MethodInsnNode(
                                    Opcodes.INVOKESTATIC, STATIC_FIELDS, "assigned", "(Ljava/lang/String;)V"));
                } else if (Type.getType(field.desc).getSort() >= Type.ARRAY) {
                    atEnd.add(name);
                    atEnd.add(new FieldInsnNode(Opcodes.GETSTATIC, field.owner, field.name, field.desc));
                    atEnd.add(new MethodInsnNode(
                            Opcodes.INVOKESTATIC,
                            STATIC_FIELDS,
                            "initialized",
                            "(Ljava/lang/String;Ljava/lang/Object;)V"));
                }
            } else if (node.getOpcode() == Opcodes.RETURN) {
                code.insertBefore(node, atEnd);
            }
        }
    }

    private static MethodInsnNode recorder(String method, String descriptor) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, TRACE_RECORDER, method, descriptor);
    }

    private static ClassNode read(byte[] classFile) {
        var type = new ClassNode();
        new ClassReader(classFile).accept(type, 0);
        return type;
    }

    private static byte[] write(ClassNode type) {
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }
}
