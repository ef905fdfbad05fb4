package dev.baton.spring.intercept;

import static java.lang.invoke.MethodHandleInfo.REF_invokeSpecial;
import static java.lang.invoke.MethodHandleInfo.REF_invokeStatic;
import static java.lang.invoke.MethodHandleInfo.REF_newInvokeSpecial;

import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The bytecode of a method. */
final class MethodBody {
    private final Class<?> owner;
    private final MethodModel model;
    private final List<Step> steps;
    private final List<Call> calls;

    /**
     * An instruction.
     *
     * @param operands for each operand, the positions of the steps that may have produced it. {@code ~i} stands for the
     *     parameter {@code i}, where the receiver is the first
     */
    record Step(
            Instruction instruction,
            List<Set<Integer>> operands,
            @Nullable Call call) {
        Step(Instruction instruction, List<Set<Integer>> operands) {
            this(instruction, operands, Call.of(instruction));
        }
    }

    /**
     * The method that an instruction or a method reference names.
     *
     * @param owner the internal name of its class
     */
    record Call(String owner, String name, MethodTypeDesc type, boolean isStatic, boolean isVirtual) {
        /** Returns the method that an instruction calls, or that its lambda runs, if any. */
        static @Nullable Call of(Instruction instruction) {
            if (instruction instanceof InvokeInstruction call) {
                return of(call.method(), call.opcode() == Opcode.INVOKESTATIC, call.opcode() == Opcode.INVOKESPECIAL);
            }
            if (instruction instanceof InvokeDynamicInstruction lambda
                    && lambda.bootstrapMethod().owner().displayName().equals("LambdaMetafactory")
                    && lambda.invokedynamic().bootstrap().arguments().get(1) instanceof MethodHandleEntry target
                    && target.kind() != REF_newInvokeSpecial) {
                return of(target.reference(), target.kind() == REF_invokeStatic, target.kind() == REF_invokeSpecial);
            }
            return null;
        }

        private static Call of(MemberRefEntry method, boolean isStatic, boolean isSpecial) {
            MethodTypeDesc type = MethodTypeDesc.ofDescriptor(method.type().stringValue());
            return new Call(
                    method.owner().asInternalName(),
                    method.name().stringValue(),
                    type,
                    isStatic,
                    !isStatic && !isSpecial);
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
        this.calls = steps.stream().map(Step::call).filter(Objects::nonNull).toList();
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
                .anyMatch(at ->
                        steps.get(at).operands().stream().flatMap(Set::stream).anyMatch(from -> from > at));
    }

    /** Returns the methods that it calls, or for which it makes a lambda or a method reference. */
    List<Call> calls() {
        return calls;
    }

    /** Returns which of its parameters a constructor or a setter stores in a field, or -1. */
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
        return step.instruction() instanceof LoadInstruction
                ? parameterOf(step.operands().getFirst())
                : -1;
    }
}
