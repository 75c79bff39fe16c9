package io.raftkv.jepsen.determinism;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** What the methods of a class file call (JVMS 4). Classes have names such as {@code java/lang/System}. */
final class ClassCode {
    /** A method, with its descriptor. */
    record Call(String owner, String name, String type) {
        @Override
        public String toString() {
            return owner + "." + name;
        }
    }

    /** A call, or a lambda or method reference with the type that it implements. */
    private record Use(Call target, @Nullable Type implemented) {}

    private static final int MAJOR_VERSION_AT = 6;

    private final Map<Call, List<Use>> uses = new LinkedHashMap<>();

    /** Empty if the class file cannot be read. */
    static Optional<ClassCode> of(Class<?> neighbour, String owner) {
        try (InputStream file = neighbour.getResourceAsStream("/" + owner + ".class")) {
            return file == null ? Optional.empty() : Optional.of(new ClassCode(owner, file.readAllBytes()));
        } catch (IOException | RuntimeException unreadable) {
            return Optional.empty();
        }
    }

    private ClassCode(String owner, byte[] file) {
        // ASM refuses the files of a JDK that is newer than itself, although the instructions are the same.
        ByteBuffer.wrap(file).putShort(MAJOR_VERSION_AT, (short) Opcodes.V11);
        var type = new ClassNode();
        new ClassReader(file).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        for (MethodNode method : type.methods) {
            if (method.instructions.size() > 0) {
                uses.put(
                        new Call(owner, method.name, method.desc),
                        Stream.of(method.instructions.toArray())
                                .flatMap(ClassCode::usesOf)
                                .toList());
            }
        }
    }

    private static Stream<Use> usesOf(AbstractInsnNode instruction) {
        return switch (instruction) {
            case MethodInsnNode call -> Stream.of(new Use(new Call(call.owner, call.name, call.desc), null));
            case InvokeDynamicInsnNode dynamic ->
                Stream.of(dynamic.bsmArgs)
                        .flatMap(argument ->
                                argument instanceof Handle method && method.getTag() >= Opcodes.H_INVOKEVIRTUAL
                                        ? Stream.of(method)
                                        : Stream.empty())
                        .map(method -> new Use(
                                new Call(method.getOwner(), method.getName(), method.getDesc()),
                                Type.getReturnType(dynamic.desc)));
            default -> Stream.empty();
        };
    }

    /** The methods that have code. */
    Set<Call> methods() {
        return uses.keySet();
    }

    /** What any of them calls or refers to. */
    List<Call> calls() {
        return methods().stream().flatMap(this::callsOf).distinct().toList();
    }

    /** What one method calls, with its lambdas and method references. */
    Stream<Call> callsOf(Call method) {
        return uses.getOrDefault(method, List.of()).stream().map(Use::target);
    }

    /** The lambdas and method references of constructors and initializers that implement this method of an interface. */
    Stream<Call> initialLambdasFor(Call call) {
        return uses.entrySet().stream()
                .filter(method -> method.getKey().name().startsWith("<"))
                .flatMap(method -> method.getValue().stream())
                .filter(use -> Type.getObjectType(call.owner()).equals(use.implemented()))
                .map(Use::target);
    }
}
