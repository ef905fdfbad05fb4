package dev.baton.spring.intercept;

import dev.baton.spring.intercept.MethodBody.Call;
import dev.baton.spring.intercept.MethodBody.Step;
import dev.baton.spring.intercept.Value.Closure;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Computes the values in one call of a method, and passes the calls that it makes to the tracer. */
final class Frame {
    private final CallTracer tracer;
    private final BeanCode code;
    private final MethodBody method;
    private final List<Value> parameters;
    private final HeldLocks held;
    private final String place;
    private final Map<Integer, Value> values = new HashMap<>();

    /** What the method has put into an array or an object, by the ID of that. */
    private final Map<String, Value> contents = new HashMap<>();

    /** The IDs of the elements that the method has put into an array, by the ID of the array. */
    private final Map<String, List<String>> elements = new HashMap<>();

    /** The IDs of the objects that the bean keeps between calls, in or behind its fields. */
    private final Set<String> lasting = new HashSet<>();

    private Value result = Value.NOTHING;

    Frame(CallTracer tracer, BeanCode code, MethodBody method, List<Value> parameters, HeldLocks held) {
        this.tracer = tracer;
        this.code = code;
        this.method = method;
        this.parameters = parameters;
        this.held = held;
        this.place = tracer.placeOf(method) + "@";
    }

    Value evaluate() {
        for (int rounds = method.hasLoop() ? CallTracer.MAX_ROUNDS : 1; rounds > 0; rounds--) {
            elements.clear();
            for (int at = 0; at < method.steps().size(); at++) {
                values.put(at, evaluate(method.steps().get(at), place + at));
            }
        }
        return result;
    }

    private Value evaluate(Step step, String id) {
        List<Value> operands = IntStream.range(0, step.operands().size())
                .mapToObj(i -> valueOf(step.operands().get(i), id + "/" + i))
                .toList();
        Call call = step.call();
        return switch (step.instruction()) {
            case LoadInstruction _, StoreInstruction _ -> operands.getFirst();
            case ConvertInstruction widening when widening.opcode() == Opcode.I2L -> operands.getFirst();
            case ConstantInstruction constant -> Value.ofConstant(constant.constantValue());
            case ArrayLoadInstruction _ -> operands.getFirst().withId(id);
            case ArrayStoreInstruction _ -> {
                elements.computeIfAbsent(operands.getFirst().id(), _ -> new ArrayList<>())
                        .add(operands.getLast().id());
                boolean lasts = lasting.contains(operands.getFirst().id());
                tracer.run(operands.getLast().closures(), Value.of(id), lasts ? held.detach() : held);
                yield put(operands.getFirst(), operands.getLast());
            }
            case FieldInstruction access -> access(access, operands, id);
            case InvokeInstruction _ when call != null -> invoke(call, operands, id);
            case InvokeDynamicInstruction lambda
            when call != null -> tracer.closure(id, call, lambda.name().stringValue(), operands);
            case ReturnInstruction _ when !operands.isEmpty() -> result = result.or(operands.getFirst());
            default -> Value.of(id);
        };
    }

    /** Returns an operand. It gets the given ID if it depends on a branch. */
    private Value valueOf(Set<Integer> producers, String id) {
        Value value = Value.of(id);
        for (int at : producers) {
            Value one = at < 0 ? parameters.get(~at) : values.getOrDefault(at, Value.of(place + at));
            one = one.or(contents.getOrDefault(one.id(), one));
            value = producers.size() == 1 ? one : value.or(one);
        }
        return value;
    }

    private Value put(Value container, Value content) {
        return contents.merge(container.id(), content, Value::or);
    }

    private Value invoke(Call call, List<Value> operands, String id) {
        if (OtherCode.returnsOperand(call)) {
            return operands.getFirst();
        }
        if (call.owner().equals(CallTracer.TEMPLATE) && call.name().equals("keys")) {
            return tracer.keys(elements.getOrDefault(operands.getFirst().id(), List.of()));
        }
        List<Value> all = new ArrayList<>(operands);
        if (call.type().descriptorString().contains("Lkotlin/coroutines/Continuation;)")) {
            all.set(all.size() - 1, Value.NOTHING); // it only resumes the caller
        }
        if (createsClosure(call, all)) {
            all.set(0, tracer.closure(operands.getFirst().id(), call, "", List.copyOf(all.subList(1, all.size()))));
            put(operands.getFirst(), all.getFirst());
        }
        Value returned = tracer.call(call, all, held, id);
        if (!call.isStatic() && !operands.getFirst().mayBeBean()) {
            put(operands.getFirst(), Value.NOTHING.wrapping(returned.wrapped()));
        }
        if (!call.isStatic() && lasting.contains(operands.getFirst().id())) {
            lasting.add(id);
            tracer.escape(OtherCode.stores(call) ? returned : Value.NOTHING, held);
        }
        if (OtherCode.mayReturnArgument(call)) {
            returned = returned.or(operands.getLast());
        }
        return call.type().returnType().isPrimitive() ? Value.of(id) : returned.withId(id);
    }

    /** Returns whether a call constructs an instance of a nested class through which the bean can be reached. */
    private boolean createsClosure(Call call, List<Value> operands) {
        return call.isConstructor()
                && operands.getFirst().id().startsWith(place) // unlike a call of super or this
                && code.isNested(call.owner())
                && operands.stream().skip(1).anyMatch(operand -> operand.mayBeBean() || operand.hasCode());
    }

    private Value access(FieldInstruction access, List<Value> operands, String id) {
        String name = access.name().stringValue();
        String owner = access.owner().asInternalName();
        FieldModel field = code.membersOf(owner).fields().get(name);
        boolean isStatic = access.opcode() == Opcode.GETSTATIC || access.opcode() == Opcode.PUTSTATIC;
        Value holder = isStatic ? Value.of(owner) : operands.getFirst();
        boolean isFinal = field == null ? isStatic : field.flags().has(AccessFlag.FINAL);
        Value captured = field == null || isFinal ? capturedBy(holder, name, id) : null;
        if (access.opcode() == Opcode.GETFIELD || access.opcode() == Opcode.GETSTATIC) {
            Value content = code.beanFields().contains(field) ? Value.BEAN : Value.NOTHING;
            Value read = captured != null ? captured : content.withId(isFinal ? holder.id() + "." + name : id);
            if (isStatic || holder.mayBeBean()) {
                lasting.add(read.id());
            }
            return read;
        }
        Value stored = operands.getLast();
        if (stored.mayBeBean() && field != null && !code.isInjected(field)) {
            code.beanFields().add(field);
        }
        if (isStatic || holder.mayBeBean()) {
            tracer.escape(stored, held);
        } else if (captured == null) {
            tracer.run(stored.closures(), Value.of(id), held);
        }
        return Value.NOTHING;
    }

    /** Returns the constructor's argument that an instance of a nested class keeps in a field, if there is one. */
    private @Nullable Value capturedBy(Value holder, String field, String id) {
        Value found = null;
        for (Closure instance : holder.closures()) {
            MethodBody constructor = tracer.methodsOf(instance).get(instance.target.signature());
            int parameter = constructor == null ? -1 : constructor.parameterStoredIn(field);
            // The superclass of a bound function reference in Kotlin keeps the first argument in this field.
            parameter = parameter < 0 && field.equals("receiver") ? 1 : parameter;
            if (parameter > 0 && parameter <= instance.captured.size()) {
                Value value = instance.captured.get(parameter - 1);
                found = found == null ? value : found.or(value).withId(id);
            }
        }
        return found;
    }
}
