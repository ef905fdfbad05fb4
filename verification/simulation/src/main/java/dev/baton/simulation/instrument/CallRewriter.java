package dev.baton.simulation.instrument;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.SimpleRemapper;

/**
 * Rewrites a compiled class to redirect method calls and instantiations. All names are in internal form, with slashes.
 *
 * @param calls maps a method ({@code owner.name}) to the class that has a static replacement of the same name. The
 *     replacement of an instance method takes the instance as its first argument.
 * @param made maps a class to the subclass to instantiate instead
 * @param renamed maps a class to the class that replaces it everywhere
 */
record CallRewriter(Map<String, String> calls, Map<String, String> made, Map<String, String> renamed) {
    private static final int API = Opcodes.ASM9;

    /** Returns the class file with the replaced calls. */
    byte[] rewrite(byte[] classFile) {
        ClassWriter out = new ClassWriter(0);
        ClassVisitor last = renamed.isEmpty() ? out : new ClassRemapper(out, new SimpleRemapper(API, renamed));
        new ClassReader(classFile).accept(new Redirecting(last), 0);
        return out.toByteArray();
    }

    private @Nullable String targetOf(String owner, String name) {
        return calls.get(owner + "." + name);
    }

    /** Returns the descriptor of the static replacement, which takes the instance as its first argument. */
    private static String withInstance(String owner, String descriptor) {
        return "(" + Type.getObjectType(owner).getDescriptor() + descriptor.substring(1);
    }

    private final class Redirecting extends ClassVisitor {
        Redirecting(ClassVisitor next) {
            super(API, next);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            return new Code(super.visitMethod(access, name, descriptor, signature, exceptions));
        }
    }

    private final class Code extends MethodVisitor {
        /**
         * The number of {@code new} instructions whose constructor call is still to come. It distinguishes such a call
         * from the call of a superclass constructor.
         */
        private int unbegun;

        Code(MethodVisitor next) {
            super(API, next);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            boolean other = opcode == Opcodes.NEW && made.containsKey(type);
            unbegun += other ? 1 : 0;
            super.visitTypeInsn(opcode, other ? made.get(type) : type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            String target = targetOf(owner, name);
            if (opcode == Opcodes.INVOKESPECIAL && unbegun > 0 && made.containsKey(owner)) {
                unbegun--;
                super.visitMethodInsn(opcode, made.get(owner), name, descriptor, isInterface);
            } else if (target == null || opcode == Opcodes.INVOKESPECIAL) {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            } else {
                String type = opcode == Opcodes.INVOKESTATIC ? descriptor : withInstance(owner, descriptor);
                super.visitMethodInsn(Opcodes.INVOKESTATIC, target, name, type, false);
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] bent = arguments.clone();
            for (int i = 0; i < bent.length; i++) {
                bent[i] = bent[i] instanceof Handle handle ? bent(handle) : bent[i];
            }
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, bent);
        }

        /** Returns the replacement for a method reference. */
        private Handle bent(Handle handle) {
            String owner = handle.getOwner();
            String target = targetOf(owner, handle.getName());
            if (handle.getTag() == Opcodes.H_NEWINVOKESPECIAL) {
                return new Handle(
                        handle.getTag(), made.getOrDefault(owner, owner), handle.getName(), handle.getDesc(), false);
            }
            if (target == null) {
                return handle;
            }
            String type = handle.getTag() == Opcodes.H_INVOKESTATIC
                    ? handle.getDesc()
                    : withInstance(owner, handle.getDesc());
            return new Handle(Opcodes.H_INVOKESTATIC, target, handle.getName(), type, false);
        }
    }
}
