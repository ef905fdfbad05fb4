package dev.baton.spring.intercept;

import static java.lang.classfile.TypeKind.INT;
import static java.lang.classfile.TypeKind.REFERENCE;
import static java.lang.classfile.TypeKind.VOID;

import dev.baton.spring.intercept.MethodBody.Step;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.DiscontinuedInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.NopInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds, for each operand of each instruction in a method, the instructions that may have produced it. This is the
 * usual analysis of reaching definitions, on the local variables and the operand stack.
 */
final class DataFlow {
    private static final Pattern SPILLED = Pattern.compile("[A-Z]\\$\\d+");

    private final CodeAttribute code;
    private final List<Instruction> instructions = new ArrayList<>();
    private final Map<Label, Integer> positions = new HashMap<>();

    /** The producers of each slot before each instruction: first the variables, then the stack. */
    private final Map<Integer, List<Set<Integer>>> frames = new HashMap<>();

    private final BitSet pending = new BitSet();

    /** What an instruction takes from the stack, and what it leaves there. */
    private record Effect(List<TypeKind> operands, TypeKind result) {
        static Effect of(TypeKind result, TypeKind... operands) {
            return new Effect(List.of(operands), result);
        }

        static Effect ofCall(MethodTypeDesc type, boolean isStatic) {
            return new Effect(kindsOf(type, isStatic), TypeKind.from(type.returnType()));
        }
    }

    private DataFlow(CodeAttribute code) {
        this.code = code;
        code.forEach(element -> {
            if (element instanceof LabelTarget target) {
                positions.put(target.label(), instructions.size());
            } else if (element instanceof Instruction instruction) {
                instructions.add(instruction);
            }
        });
    }

    /** Returns a step for each instruction. One that can never run becomes a {@code nop}. */
    static List<Step> of(CodeAttribute code, MethodTypeDesc type, boolean isStatic) {
        return new DataFlow(code).analyze(kindsOf(type, isStatic));
    }

    private static List<TypeKind> kindsOf(MethodTypeDesc type, boolean isStatic) {
        Stream<TypeKind> parameters = type.parameterList().stream().map(TypeKind::from);
        return (isStatic ? parameters : Stream.concat(Stream.of(REFERENCE), parameters)).toList();
    }

    private List<Step> analyze(List<TypeKind> parameters) {
        List<Set<Integer>> first = new ArrayList<>();
        for (int i = 0; i < parameters.size(); i++) {
            first.addAll(Collections.nCopies(parameters.get(i).slotSize(), Set.of(~i)));
        }
        first.addAll(Collections.nCopies(code.maxLocals() - first.size(), Set.of()));
        flow(first, 0);
        List<Step> steps =
                new ArrayList<>(Collections.nCopies(instructions.size(), new Step(NopInstruction.of(), List.of())));
        for (int at = 0; at >= 0; at = pending.nextSetBit(0)) {
            pending.clear(at);
            List<Set<Integer>> frame = new ArrayList<>(Objects.requireNonNull(frames.get(at)));
            flowToHandlers(frame, at);
            steps.set(at, new Step(instructions.get(at), execute(frame, at)));
            successorsOf(at).forEach(next -> flow(frame, next));
        }
        return steps;
    }

    private void flowToHandlers(List<Set<Integer>> frame, int at) {
        for (ExceptionCatch handler : code.exceptionHandlers()) {
            if (positionOf(handler.tryStart()) <= at && at < positionOf(handler.tryEnd())) {
                List<Set<Integer>> caught = new ArrayList<>(frame.subList(0, code.maxLocals()));
                caught.add(Set.of(positionOf(handler.handler()))); // the handler stands for the exception's producer
                flow(caught, positionOf(handler.handler()));
            }
        }
    }

    /** Adds a frame to the one before an instruction, which is examined again if that changes anything. */
    private void flow(List<Set<Integer>> frame, int to) {
        List<Set<Integer>> known = frames.putIfAbsent(to, new ArrayList<>(frame));
        if (known == null) {
            pending.set(to);
            return;
        }
        for (int slot = 0; slot < frame.size(); slot++) {
            if (!known.get(slot).containsAll(frame.get(slot))) {
                Set<Integer> both = new HashSet<>(known.get(slot));
                both.addAll(frame.get(slot));
                known.set(slot, both);
                pending.set(to);
            }
        }
    }

    /** Applies an instruction to a frame, and returns the producers of its operands. */
    private List<Set<Integer>> execute(List<Set<Integer>> frame, int at) {
        Instruction instruction = instructions.get(at);
        Effect effect = effectOf(instruction);
        List<Set<Integer>> operands = new ArrayList<>();
        for (TypeKind kind : effect.operands().reversed()) {
            List<Set<Integer>> slots = frame.subList(frame.size() - kind.slotSize(), frame.size());
            operands.addFirst(slots.getFirst());
            slots.clear();
        }
        // Kotlin keeps a variable in a field during a suspension. Restoring it gives the variable no new producer.
        boolean restores = instruction instanceof FieldInstruction field
                ? SPILLED.matcher(field.name()).matches()
                : instruction instanceof StoreInstruction && operands.getFirst().isEmpty();
        Set<Integer> result = restores ? Set.of() : Set.of(at);
        switch (instruction) {
            case LoadInstruction load -> operands.add(frame.get(load.slot()));
            case StoreInstruction store -> frame.set(store.slot(), result);
            case IncrementInstruction increment -> frame.set(increment.slot(), result);
            case StackInstruction _ -> shuffle(frame, instruction.opcode());
            default -> {}
        }
        frame.addAll(Collections.nCopies(effect.result().slotSize(), result));
        return operands;
    }

    private static void shuffle(List<Set<Integer>> frame, Opcode opcode) {
        int top = frame.size();
        switch (opcode) {
            case POP -> frame.removeLast();
            case POP2 -> frame.subList(top - 2, top).clear();
            case DUP -> frame.add(frame.getLast());
            case DUP_X1 -> frame.add(top - 2, frame.getLast());
            case DUP_X2 -> frame.add(top - 3, frame.getLast());
            case DUP2 -> frame.addAll(frame.subList(top - 2, top));
            case DUP2_X1 -> frame.addAll(top - 3, frame.subList(top - 2, top));
            case DUP2_X2 -> frame.addAll(top - 4, frame.subList(top - 2, top));
            default -> Collections.swap(frame, top - 2, top - 1);
        }
    }

    private static Effect effectOf(Instruction instruction) {
        String name = instruction.opcode().name();
        return switch (instruction) {
            case LoadInstruction load -> Effect.of(load.typeKind());
            case StoreInstruction store -> Effect.of(VOID, store.typeKind());
            case ConstantInstruction constant -> Effect.of(constant.typeKind());
            case ArrayLoadInstruction load -> Effect.of(load.typeKind(), REFERENCE, INT);
            case ArrayStoreInstruction store -> Effect.of(VOID, REFERENCE, INT, store.typeKind());
            case InvokeInstruction call -> Effect.ofCall(call.typeSymbol(), call.opcode() == Opcode.INVOKESTATIC);
            case InvokeDynamicInstruction call -> Effect.ofCall(call.typeSymbol(), true);
            case FieldInstruction field -> {
                MethodTypeDesc accessor = name.startsWith("GET")
                        ? MethodTypeDesc.of(field.typeSymbol())
                        : MethodTypeDesc.of(ConstantDescs.CD_void, field.typeSymbol());
                yield Effect.ofCall(accessor, name.endsWith("STATIC"));
            }
            // A cast leaves the value as it is.
            case TypeCheckInstruction _ when name.equals("CHECKCAST") -> Effect.of(VOID);
            case ConvertInstruction convert -> Effect.of(convert.toType(), convert.fromType());
            case OperatorInstruction operator -> effectOf(name, operator.typeKind());
            case NewObjectInstruction _ -> Effect.of(REFERENCE);
            case NewMultiArrayInstruction array -> new Effect(Collections.nCopies(array.dimensions(), INT), REFERENCE);
            case NewPrimitiveArrayInstruction _, NewReferenceArrayInstruction _ -> Effect.of(REFERENCE, INT);
            case TypeCheckInstruction _ -> Effect.of(INT, REFERENCE);
            case BranchInstruction _ when name.startsWith("IF_") -> Effect.of(VOID, INT, INT);
            case BranchInstruction _ when name.startsWith("IF") -> Effect.of(VOID, INT);
            case LookupSwitchInstruction _, TableSwitchInstruction _, MonitorInstruction _ -> Effect.of(VOID, INT);
            case ReturnInstruction exit when exit.typeKind() != VOID -> Effect.of(VOID, exit.typeKind());
            case DiscontinuedInstruction _ -> throw new IllegalArgumentException("it has the obsolete " + name);
            default -> Effect.of(VOID);
        };
    }

    private static Effect effectOf(String operator, TypeKind kind) {
        if (operator.equals("ARRAYLENGTH") || operator.endsWith("NEG")) {
            return Effect.of(kind, kind);
        }
        return Effect.of(operator.contains("CMP") ? INT : kind, kind, operator.contains("SH") ? INT : kind);
    }

    private Stream<Integer> successorsOf(int at) {
        return switch (instructions.get(at)) {
            case BranchInstruction jump
            when jump.opcode().name().startsWith("GOTO") -> Stream.of(positionOf(jump.target()));
            case BranchInstruction branch -> Stream.of(at + 1, positionOf(branch.target()));
            case LookupSwitchInstruction choice -> targetsOf(choice.cases(), choice.defaultTarget());
            case TableSwitchInstruction choice -> targetsOf(choice.cases(), choice.defaultTarget());
            case ReturnInstruction _, ThrowInstruction _ -> Stream.of();
            default -> Stream.of(at + 1);
        };
    }

    private Stream<Integer> targetsOf(List<SwitchCase> cases, Label otherwise) {
        return Stream.concat(cases.stream().map(SwitchCase::target), Stream.of(otherwise))
                .map(this::positionOf);
    }

    private int positionOf(Label label) {
        return Objects.requireNonNull(positions.get(label));
    }
}
