package dev.baton.spring.intercept;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ReflectionUtils;

/**
 * Scans the bytecode of a class, its supertypes and their inner classes for self-invocations of annotated methods,
 * which bypass the proxy.
 */
final class SelfInvocations extends ClassVisitor {
    private static final Logger LOG = LoggerFactory.getLogger(SelfInvocations.class);

    private final Class<?> type;
    private final Set<String> annotated;
    private final Set<String> found;

    /** The internal name of the class to read: the type itself or one of its inner classes. */
    private final String scanned;

    private SelfInvocations(Class<?> type, String scanned, Set<String> annotated, Set<String> found) {
        super(Opcodes.ASM9);
        this.type = type;
        this.scanned = scanned;
        this.annotated = annotated;
        this.found = found;
    }

    /** Returns the self-invocations, each formatted as {@code Type.caller calls method}. */
    static Set<String> find(Class<?> type, Set<Method> methods) {
        Set<String> annotated = new HashSet<>();
        // A generic supertype calls the method through its bridge method, which has a different descriptor.
        ReflectionUtils.doWithMethods(
                type,
                method -> annotated.add(method.getName() + Type.getMethodDescriptor(method)),
                method -> methods.contains(BridgeMethodResolver.findBridgedMethod(method)));
        methods.forEach(method -> annotated.add(method.getName() + Type.getMethodDescriptor(method)));
        Set<String> found = new TreeSet<>();
        scan(type, annotated, found);
        return found;
    }

    private static void scan(@Nullable Class<?> type, Set<String> annotated, Set<String> found) {
        if (type == null
                || type == Object.class
                || (type.isInterface() && type.getName().startsWith("java."))) {
            return;
        }
        new SelfInvocations(type, Type.getInternalName(type), annotated, found).read();
        scan(type.getSuperclass(), annotated, found);
        for (Class<?> implemented : type.getInterfaces()) {
            scan(implemented, annotated, found);
        }
    }

    private void read() {
        try (InputStream in = type.getResourceAsStream("/" + scanned + ".class")) {
            if (in != null) {
                new ClassReader(in).accept(this, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException | IllegalArgumentException e) {
            // ASM throws an unchecked exception if it does not support the class file version.
            LOG.debug("cannot read the bytecode of a class class={}", type.getName(), e);
        }
    }

    /**
     * Scans inner classes too, because Kotlin compiles each suspending lambda, such as a {@code withContext} block, to
     * one.
     */
    @Override
    public void visitInnerClass(String name, @Nullable String outerName, @Nullable String innerName, int access) {
        if (name.startsWith(scanned + "$")) {
            new SelfInvocations(type, name, annotated, found).read();
        }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        // Skip an interface's static and synthetic methods. They are helpers and the lambdas of combinators such as
        // andThen, which are rarely used.
        if (type.isInterface() && (access & (Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC)) != 0) {
            return null;
        }
        // Skip bridge methods and Kotlin's default-argument methods, which only forward a call that goes through the
        // proxy.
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
        private boolean hasThis = scanned.equals(Type.getInternalName(type));

        Caller(String caller) {
            super(Opcodes.ASM9);
            this.caller = caller;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean ofInterface) {
            // Ignore an override that calls its own super method, because it has already been intercepted. Kotlin may
            // add a suffix to the caller's name.
            boolean callsSuper = opcode == Opcodes.INVOKESPECIAL && !(caller + "$").startsWith(name + "$");
            if ((callsSuper || owner.equals(Type.getInternalName(type))) && annotated.contains(name + descriptor)) {
                String inner = scanned.substring(type.getName().length());
                calls.add(type.getSimpleName() + inner + "." + caller + " calls " + name);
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
            if (descriptor.equals(Type.getDescriptor(type))) {
                boolean enclosingInstance = name.startsWith("this$");
                hasThis |= enclosingInstance;
                hasOtherReference |= !enclosingInstance;
            }
        }

        @Override
        public void visitTypeInsn(int opcode, String name) {
            hasOtherReference |= name.equals(Type.getInternalName(type));
        }

        @Override
        public void visitEnd() {
            if (hasThis && !hasOtherReference) {
                found.addAll(calls);
            }
        }
    }
}
