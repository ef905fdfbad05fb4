package dev.baton.spring.annotation;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Scans the bytecode of a class and its superclasses for self-invocations of annotated methods, which bypass the proxy.
 */
final class SelfInvocations extends ClassVisitor {
    private static final Logger LOG = LoggerFactory.getLogger(SelfInvocations.class);

    private final Class<?> type;
    private final Set<String> annotated;
    private final Set<String> found = new TreeSet<>();

    private SelfInvocations(Class<?> type, Set<Method> methods) {
        super(Opcodes.ASM9);
        this.type = type;
        this.annotated = methods.stream()
                .map(method -> method.getName() + Type.getMethodDescriptor(method))
                .collect(Collectors.toSet());
    }

    /** Returns the calls as {@code Type.caller calls method}. */
    static Set<String> find(Class<?> type, Set<Method> methods) {
        Set<String> found = new TreeSet<>();
        for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
            found.addAll(new SelfInvocations(at, methods).read());
        }
        return found;
    }

    private Set<String> read() {
        String file = type.getName().substring(type.getName().lastIndexOf('.') + 1) + ".class";
        try (InputStream in = type.getResourceAsStream(file)) {
            if (in != null) {
                new ClassReader(in).accept(this, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException | IllegalArgumentException e) {
            // ASM throws the unchecked exception if the class file version is too new for it
            LOG.debug("cannot read the bytecode of a class class={}", type.getName(), e);
        }
        return found;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        // bridges and Kotlin's methods for default arguments only forward a call that goes through the proxy
        return (access & Opcodes.ACC_BRIDGE) != 0 || name.endsWith("$default") ? null : new Caller(name);
    }

    /**
     * Collects the self-invocations in one method. A method that also uses another reference of the bean's type is not
     * reported, because its calls may go through the proxy.
     */
    private final class Caller extends MethodVisitor {
        private final String caller;
        private final Set<String> calls = new TreeSet<>();
        private boolean hasOtherReference;

        Caller(String caller) {
            super(Opcodes.ASM9);
            this.caller = caller;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean ofInterface) {
            if (owner.equals(Type.getInternalName(type)) && annotated.contains(name + descriptor)) {
                calls.add(type.getSimpleName() + "." + caller + " calls " + name);
            }
        }

        /** Finds method references, such as {@code this::ship}. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle target) {
                    visitMethodInsn(
                            Opcodes.INVOKEVIRTUAL, target.getOwner(), target.getName(), target.getDesc(), false);
                }
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            hasOtherReference |= descriptor.equals(Type.getDescriptor(type));
        }

        @Override
        public void visitTypeInsn(int opcode, String name) {
            hasOtherReference |= name.equals(Type.getInternalName(type));
        }

        @Override
        public void visitEnd() {
            if (!hasOtherReference) {
                found.addAll(calls);
            }
        }
    }
}
