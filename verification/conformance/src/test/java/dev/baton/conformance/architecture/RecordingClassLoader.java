package dev.baton.conformance.architecture;

import java.io.IOException;
import java.io.InputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Loads a copy of Baton's classes that reports to {@link Recording}: each method that begins, each constructed object,
 * and each lambda. Libraries come unchanged from the parent.
 */
final class RecordingClassLoader extends ClassLoader {
    /** @param parent has the server and its libraries */
    RecordingClassLoader(ClassLoader parent) {
        super("recording", parent);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.equals(Recording.class.getName())) {
            return Recording.class;
        }
        if (!name.startsWith("dev.baton.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = instrument(new ClassReader(in), name.substring(name.lastIndexOf('.') + 1));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] instrument(ClassReader reader, String type) {
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String method, String descriptor, String signature, String[] exceptions) {
                return new Reporter(super.visitMethod(access, method, descriptor, signature, exceptions), type, method);
            }
        };
        reader.accept(visitor, 0);
        return writer.toByteArray();
    }

    /** Adds the calls of {@link Recording} to one method. */
    private static final class Reporter extends MethodVisitor {
        private static final String RECORDING = Type.getInternalName(Recording.class);

        private final String type;
        private final String method;

        Reporter(MethodVisitor next, String type, String method) {
            super(Opcodes.ASM9, next);
            this.type = type;
            this.method = method;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            if (!method.equals("<clinit>")) {
                super.visitLdcInsn(type.split("\\$", -1)[0]);
                super.visitMethodInsn(Opcodes.INVOKESTATIC, RECORDING, "entered", "(Ljava/lang/String;)V", false);
            }
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.RETURN && method.equals("<init>")) {
                super.visitVarInsn(Opcodes.ALOAD, 0);
                reportObject(type.replace('$', '.'));
            }
            super.visitInsn(opcode);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
            if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")) {
                super.visitInsn(Opcodes.DUP);
                reportObject("lambda in " + type.replace('$', '.') + "." + method);
            }
        }

        /** Reports the object on top of the stack, and removes it from there. */
        private void reportObject(String name) {
            super.visitLdcInsn(name);
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, RECORDING, "made", "(Ljava/lang/Object;Ljava/lang/String;)V", false);
        }
    }
}
