package dev.baton.spring.intercept;

import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The bytecode of a method. */
final class MethodBody {
    private final Class<?> owner;
    private final MethodModel model;
    private final List<Step> steps;

    /**
     * An instruction.
     *
     * @param operands for each operand, the positions of the steps that may have produced it. {@code ~i} stands for the
     *     parameter {@code i}, where the receiver is the first
     */
    record Step(Instruction instruction, List<Set<Integer>> operands) {}

    /**
     * The method that an instruction or a method reference names.
     *
     * @param owner the internal name of its class
     */
    record Call(String owner, String name, MethodTypeDesc type, boolean isStatic, boolean isVirtual) {
        static Call of(InvokeInstruction call) {
            boolean isStatic = call.opcode() == Opcode.INVOKESTATIC;
            return of(call.method(), isStatic, !isStatic && call.opcode() != Opcode.INVOKESPECIAL);
        }

        static Call of(MemberRefEntry method, boolean isStatic, boolean isVirtual) {
            MethodTypeDesc type = MethodTypeDesc.ofDescriptor(method.type().stringValue());
            return new Call(method.owner().asInternalName(), method.name().stringValue(), type, isStatic, isVirtual);
        }

        String signature() {
            return name + type.descriptorString();
        }

        int operandCount() {
            return type.parameterCount() + (isStatic ? 0 : 1);
        }

        boolean isConstructor() {
            return name.equals("<init>");
        }

        @Override
        public String toString() {
            return owner + "." + signature();
        }
    }

    MethodBody(Class<?> owner, MethodModel model, CodeAttribute code) {
        this.owner = owner;
        this.model = model;
        this.steps = DataFlow.of(code, model.methodTypeSymbol(), is(AccessFlag.STATIC));
    }

    /** Returns whether a method or a field has an annotation whose name ends with a match of a regular expression. */
    static boolean hasAnnotation(AttributedElement member, String names) {
        return member.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                .flatMap(attribute -> attribute.annotations().stream())
                .anyMatch(annotation -> annotation.className().stringValue().matches(".*(" + names + ");"));
    }

    boolean hasAnnotation(String names) {
        return hasAnnotation(model, names);
    }

    Class<?> owner() {
        return owner;
    }

    String name() {
        return model.methodName().stringValue();
    }

    /** Returns the method's name, followed by its descriptor. */
    String signature() {
        return name() + model.methodType().stringValue();
    }

    int operandCount() {
        return model.methodTypeSymbol().parameterCount() + (is(AccessFlag.STATIC) ? 0 : 1);
    }

    boolean is(AccessFlag flag) {
        return model.flags().has(flag);
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns whether a step uses what a later one has produced. */
    boolean hasLoop() {
        return IntStream.range(0, steps.size())
                .anyMatch(at -> steps.get(at).operands().stream().flatMap(Set::stream).anyMatch(from -> from > at));
    }

    Stream<Call> calls() {
        return steps.stream()
                .map(Step::instruction)
                .filter(InvokeInstruction.class::isInstance)
                .map(instruction -> Call.of((InvokeInstruction) instruction));
    }

    /** Returns which of its parameters a constructor stores in a field, or -1. */
    int parameterStoredIn(String field) {
        for (Step step : steps) {
            if (step.instruction() instanceof FieldInstruction store
                    && store.opcode() == Opcode.PUTFIELD
                    && store.name().equalsString(field)) {
                return parameterOf(step.operands().getLast());
            }
        }
        return -1;
    }

    private int parameterOf(Set<Integer> producers) {
        if (producers.size() != 1) {
            return -1;
        }
        int at = producers.iterator().next();
        if (at < 0) {
            return ~at;
        }
        Step step = steps.get(at);
        return step.instruction() instanceof LoadInstruction ? parameterOf(step.operands().getFirst()) : -1;
    }
}
