package dev.baton.spring.intercept;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;

/**
 * The calls in the bytecode of a method.
 *
 * @param owner the internal name of the declaring class
 * @param signature the name of the method, followed by its descriptor
 * @param assignments the {@linkplain Origins origin} of the value that the method gives a field, by the field's own origin
 */
record MethodBody(String owner, int access, String signature, List<Call> calls, Map<String, String> assignments) {
    /**
     * A call, or the creation of a lambda or a method reference.
     *
     * @param operands the {@linkplain Origins origins} of the receiver and the arguments, one for each slot. For a
     *     lambda, only those that it captures
     */
    record Call(int opcode, String owner, String signature, List<String> operands, boolean lambda) {}

    /** Reads a class file, and returns its methods by signature. */
    static Map<String, MethodBody> readAll(InputStream classFile) throws IOException {
        ClassReader original = new ClassReader(classFile);
        Map<String, MethodBody> bodies = new LinkedHashMap<>();
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String signature, String slots, @Nullable String generic, String @Nullable [] thrown) {
                var body = new MethodBody(
                        original.getClassName(), access, signature, new ArrayList<>(), new LinkedHashMap<>());
                bodies.put(signature, body);
                return new Collector(body);
            }
        };
        Origins.trace(original).accept(methods, ClassReader.EXPAND_FRAMES);
        // A continuation only resumes its Kotlin suspend function, which is not a new call.
        if ("kotlin/coroutines/jvm/internal/ContinuationImpl".equals(original.getSuperName())) {
            bodies.values().forEach(body -> body.calls.clear());
        }
        // Leave out the bridges that only make an inherited method public.
        bodies.values()
                .removeIf(body -> body.is(Opcodes.ACC_BRIDGE)
                        && body.calls.stream().anyMatch(call -> call.signature.equals(body.signature)));
        return bodies;
    }

    boolean is(int flags) {
        return (access & flags) != 0;
    }

    String name() {
        return signature.substring(0, signature.indexOf('('));
    }

    /** Fills a body from the traced copy of its method, in which a frame precedes each call and each assignment. */
    private static final class Collector extends MethodVisitor {
        private final MethodBody body;
        private List<String> stack = List.of();

        Collector(MethodBody body) {
            super(Opcodes.ASM9);
            this.body = body;
        }

        @Override
        public void visitFrame(int type, int localCount, Object[] locals, int depth, Object[] values) {
            stack = new ArrayList<>();
            for (Object value : Arrays.copyOf(values, depth)) {
                stack.add(value.toString());
                if (value.equals(Opcodes.LONG) || value.equals(Opcodes.DOUBLE)) {
                    stack.add(value.toString());
                }
            }
        }

        private List<String> top(int slots) {
            return stack.subList(stack.size() - slots, stack.size());
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean ofInterface) {
            int slots = Origins.slots(descriptor, opcode == Opcodes.INVOKESTATIC);
            body.calls.add(new Call(opcode, owner, name + descriptor, top(slots), false));
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            if (bootstrap.getOwner().endsWith("/LambdaMetafactory") && arguments[1] instanceof Handle target) {
                int opcode = switch (target.getTag()) {
                    case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
                    case Opcodes.H_INVOKESPECIAL -> Opcodes.INVOKESPECIAL;
                    default -> Opcodes.INVOKEVIRTUAL;
                };
                List<String> captured = top(Origins.slots(descriptor, true));
                body.calls.add(
                        new Call(opcode, target.getOwner(), target.getName() + target.getDesc(), captured, true));
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == Opcodes.PUTFIELD) {
                body.assignments.put(Origins.ofField(owner, name), top(1).get(0));
            }
        }
    }
}
