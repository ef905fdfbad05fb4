package dev.baton.spring.intercept;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Finds out where the operands of each call in a class come from: a parameter, {@code this}, a field, or elsewhere.
 *
 * <p>Spring's copy of ASM has no analyzer, but it follows each value through variables and branches when it computes
 * stack map frames. So this class writes a copy in which each origin is a type of its own, and has ASM compute a frame
 * before each call. The copy is never loaded.
 */
final class Origins extends MethodVisitor {
    private Origins(MethodVisitor copy) {
        super(Opcodes.ASM9, copy);
    }

    /** Returns the origin of the value that a method receives in a slot. In an instance method, slot 0 is {@code this}. */
    static String ofSlot(int slot) {
        return "#" + slot;
    }

    static String ofField(String owner, String name) {
        return "#" + owner + "#" + name;
    }

    /** Returns the origins that a value can have, which are several if it depends on a branch. */
    static List<String> alternatives(String origin) {
        return Arrays.asList(origin.split("\\|"));
    }

    /** Returns how many slots the receiver and the arguments of a method take. A long or a double takes two. */
    static int slots(String descriptor, boolean isStatic) {
        return (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - (isStatic ? 1 : 0);
    }

    /** Returns the copy of a class, in which each method has its original signature as its name. */
    static ClassReader trace(ClassReader original) {
        ClassWriter copy = new ClassWriter(ClassWriter.COMPUTE_FRAMES) {
            @Override
            protected String getCommonSuperClass(String one, String other) {
                return alternatives(one + "|" + other).stream()
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining("|"));
            }
        };
        copy.visit(Opcodes.V17, 0, ofSlot(0), null, null, null);
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, @Nullable String generic, String @Nullable [] thrown) {
                String parameters = IntStream.range(
                                (access & Opcodes.ACC_STATIC) != 0 ? 0 : 1, slots(descriptor, false))
                        .mapToObj(slot -> "L" + ofSlot(slot) + ";")
                        .collect(Collectors.joining("", "(", ")V"));
                return new Origins(copy.visitMethod(access, name + descriptor, parameters, null, null));
            }
        };
        original.accept(methods, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return new ClassReader(copy.toByteArray());
    }

    /** Treats numbers as references, so that they keep their origins too. */
    @Override
    public void visitVarInsn(int opcode, int slot) {
        boolean wide = List.of(Opcodes.LLOAD, Opcodes.DLOAD, Opcodes.LSTORE, Opcodes.DSTORE)
                .contains(opcode);
        if (opcode <= Opcodes.ALOAD) {
            super.visitVarInsn(Opcodes.ALOAD, slot);
            super.visitInsn(wide ? Opcodes.DUP : Opcodes.NOP);
        } else {
            super.visitInsn(wide ? Opcodes.POP : Opcodes.NOP);
            super.visitVarInsn(Opcodes.ASTORE, slot);
        }
    }

    @Override
    public void visitInsn(int opcode) {
        // An origin is not an array type, so it has no element type.
        super.visitInsn(opcode == Opcodes.AALOAD ? Opcodes.IALOAD : opcode);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode != Opcodes.CHECKCAST) {
            super.visitTypeInsn(opcode, type);
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode != Opcodes.GETFIELD) {
            forceFrame();
            super.visitFieldInsn(opcode, owner, name, descriptor);
            return;
        }
        super.visitInsn(Opcodes.POP);
        if (name.matches("[A-Z]\\$\\d+")) {
            // Kotlin restores a variable after a suspension. Null merges with any type, so the origin stays as it was.
            super.visitInsn(Opcodes.ACONST_NULL);
        } else {
            super.visitFieldInsn(Opcodes.GETSTATIC, owner, name, "L" + ofField(owner, name) + ";");
        }
        super.visitInsn(Type.getType(descriptor).getSize() == 2 ? Opcodes.DUP : Opcodes.NOP);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean ofInterface) {
        // A boxed id is still the same id.
        switch (name + descriptor) {
            case "valueOf(J)Ljava/lang/Long;" -> super.visitInsn(Opcodes.POP);
            case "longValue()J" -> super.visitInsn(Opcodes.DUP);
            case "valueOf(I)Ljava/lang/Integer;", "intValue()I" -> {}
            default -> {
                forceFrame();
                super.visitMethodInsn(opcode, owner, name, descriptor, ofInterface);
            }
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        forceFrame();
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
    }

    /** ASM writes a frame for each target of a jump. */
    private void forceFrame() {
        Label next = new Label();
        super.visitJumpInsn(Opcodes.GOTO, next);
        super.visitLabel(next);
    }
}
