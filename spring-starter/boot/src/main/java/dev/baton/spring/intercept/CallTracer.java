package dev.baton.spring.intercept;

import dev.baton.spring.intercept.MethodBody.Call;
import dev.baton.spring.intercept.MethodBody.Step;
import dev.baton.spring.intercept.Value.Closure;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MethodHandleEntry;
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
import java.lang.invoke.MethodHandleInfo;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows a bean's code with {@link Value}s in place of real ones, and reports each call whose receiver can be the bean
 * itself. A closure is followed wherever it is called, or handed to other code, with the locks that are held there.
 */
final class CallTracer {
    private static final String TEMPLATE = "dev/baton/spring/lock/LockTemplate";
    private static final String CONSTANT = "=";

    /** Limits the work for a recursion or a loop that wraps a closure in a new one each time. */
    private static final int MAX_ROUNDS = 4;

    private final BeanCode code;
    private final OtherCode others;
    private final Set<FieldModel> beanFields;
    private final boolean withTemplate;
    private final Listener listener;
    private final Map<List<Object>, Value> results = new HashMap<>();
    private final Map<List<Object>, Closure> closures = new HashMap<>();

    /** The IDs of the keys in each result of {@code LockTemplate.keys}, by its own ID. */
    private final Map<String, List<String>> keys = new HashMap<>();

    private final Deque<MethodBody> stack = new ArrayDeque<>();
    private final Set<MethodBody> reached = new HashSet<>();

    interface Listener {
        /** Receives a call on the bean, and returns the locks with which to follow the method that it runs. */
        HeldLocks calledOnBean(Call call, MethodBody callee, List<Value> operands, HeldLocks held);
    }

    /**
     * Creates a tracer.
     *
     * @param beanFields the fields that are known to hold the bean. If the tracer adds one, a new tracer can find more
     * @param withTemplate whether the locks of {@code LockTemplate} count, which they do not for elections and jobs
     */
    CallTracer(BeanCode code, Set<FieldModel> beanFields, boolean withTemplate, Listener listener) {
        this.code = code;
        this.others = new OtherCode(code);
        this.beanFields = beanFields;
        this.withTemplate = withTemplate;
        this.listener = listener;
    }

    boolean hasReached(MethodBody method) {
        return reached.contains(method);
    }

    /** Follows a call that other code makes. */
    void enter(List<Value> operands, HeldLocks held) {
        run(follow(held.entry(), operands, held).closures(), Value.of("returned"), held.detach());
    }

    /** Returns the operands that are known, followed by as many as are missing, each with an ID of its own. */
    static List<Value> fill(List<Value> known, int count, Value other) {
        Stream<Value> missing = IntStream.range(known.size(), count).mapToObj(i -> other.withId(other.id() + "#" + i));
        return Stream.concat(known.stream(), missing).toList();
    }

    private Value follow(MethodBody method, List<Value> operands, HeldLocks held) {
        int depth = Collections.frequency(stack, method);
        List<Object> context = List.of(method, operands, held);
        Value result = depth < MAX_ROUNDS ? results.putIfAbsent(context, Value.NOTHING) : Value.NOTHING;
        if (result == null) {
            reached.add(method);
            stack.push(method);
            boolean waits = held.waits() || method.calls().anyMatch(OtherCode::awaits);
            result = new Frame(method, operands, held.with(List.of(), waits), depth).evaluate();
            stack.pop();
            results.put(context, result);
        }
        return result;
    }

    /** Follows a call, and returns its result. The ID names the place of the call. */
    private Value call(Call call, List<Value> operands, HeldLocks held, String id) {
        Value receiver = call.isStatic() ? Value.NOTHING : operands.getFirst();
        MethodBody callee = receiver.mayBeBean() ? code.resolveOnBean(call) : code.resolve(call);
        if (callee != null) {
            return follow(
                    callee, operands, receiver.mayBeBean() ? listener.calledOnBean(call, callee, operands, held) : held);
        }
        Value result = Value.NOTHING;
        boolean unknown = receiver.closures().isEmpty() || !call.isVirtual();
        for (Closure closure : call.isVirtual() ? receiver.closures() : Set.<Closure>of()) {
            MethodBody method = methodsOf(closure).get(call.signature());
            List<Value> all = Stream.concat(closure.captured.stream(), operands.stream().skip(1)).toList();
            if (method != null) {
                result = result.or(follow(method, operands, held));
            } else if (closure.method.equals(call.name()) && all.size() == closure.target.operandCount()) {
                result = result.or(call(closure.target, all, held, id));
            } else {
                unknown = true;
            }
        }
        return unknown && operands.stream().anyMatch(Value::hasCode) ? result.or(hand(call, operands, held, id)) : result;
    }

    /** Follows the closures that a call hands to other code, and returns a value with those that it may keep. */
    private Value hand(Call call, List<Value> operands, HeldLocks held, String id) {
        boolean detached = others.startsTasks(call) || (OtherCode.completesLater(call) && !held.waits());
        HeldLocks inside = detached ? held.detach() : held;
        if (withTemplate && call.owner().equals(TEMPLATE) && operands.size() > 2) {
            inside = held.with(templateLocks(operands), call.name().startsWith("call"));
        }
        Value kept = Value.of(id);
        for (Value operand : operands) {
            kept = kept.wrapping(operand.wrapped());
        }
        run(detached ? kept.wrapped() : Set.of(), kept, inside);
        // An instance that calls the constructor of its superclass does not yet hand itself over.
        for (int i = call.isConstructor() && !call.isStatic() ? 1 : 0; i < operands.size(); i++) {
            Set<Closure> tasks = operands.get(i).closures();
            Value returned = run(tasks, kept, inside);
            kept = kept.wrapping(returned.closures()).wrapping(returned.wrapped());
            kept = !tasks.isEmpty() && others.keeps(call, i) ? kept.wrapping(tasks) : kept;
        }
        return kept;
    }

    /** Returns the locks that a call of {@code LockTemplate} takes, given the template, a name, perhaps a key, and a task. */
    private List<DeclaredLock> templateLocks(List<Value> operands) {
        String name = operands.get(1).id();
        String key = operands.size() == 3 ? "" : operands.get(2).id();
        return keys.getOrDefault(key, List.of(key)).stream()
                .map(one -> DeclaredLock.ofTemplate(name.startsWith(CONSTANT) ? name.substring(1) : null, one))
                .toList();
    }

    /** Follows whatever other code can call on closures, with arguments that are like the given value. */
    private Value run(Set<Closure> tasks, Value argument, HeldLocks held) {
        Value result = Value.NOTHING;
        for (Closure task : tasks) {
            if (!task.method.isEmpty()) {
                List<Value> operands = fill(task.captured, task.target.operandCount(), argument);
                result = result.or(call(task.target, operands, held, argument.id() + "'"));
            }
            for (MethodBody method : methodsOf(task).values()) {
                if (!method.is(AccessFlag.PRIVATE) && !method.is(AccessFlag.STATIC) && !method.name().equals("<init>")) {
                    Value instance = new Value("instance", false, Set.of(task), Set.of());
                    result = result.or(follow(method, fill(List.of(instance), method.operandCount(), argument), held));
                }
            }
        }
        return result;
    }

    private Map<String, MethodBody> methodsOf(Closure instance) {
        return instance.method.isEmpty() ? code.membersOf(instance.target.owner()).methods() : Map.of();
    }

    private Value closure(String id, Call target, String method, List<Value> captured) {
        Closure closure =
                closures.computeIfAbsent(List.of(target, method, captured), _ -> new Closure(target, method, captured));
        return new Value(id, false, Set.of(closure), Set.of());
    }

    /** One call of a method. */
    private final class Frame {
        private final MethodBody method;
        private final List<Value> parameters;
        private final HeldLocks held;
        private final String place;
        private final Map<Integer, Value> values = new HashMap<>();

        /** What the method has put into an array or an object, by the ID of that. */
        private final Map<String, Value> contents = new HashMap<>();

        /** The IDs of the elements that the method has put into an array, by the ID of the array. */
        private final Map<String, List<String>> elements = new HashMap<>();

        private Value result = Value.NOTHING;

        Frame(MethodBody method, List<Value> parameters, HeldLocks held, int depth) {
            this.method = method;
            this.parameters = parameters;
            this.held = held;
            this.place = method.owner().getName() + "." + method.signature() + depth + "@";
        }

        Value evaluate() {
            for (int rounds = method.hasLoop() ? MAX_ROUNDS : 1; rounds > 0; rounds--) {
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
            return switch (step.instruction()) {
                case LoadInstruction _, StoreInstruction _ -> operands.getFirst();
                case ConvertInstruction widening when widening.opcode() == Opcode.I2L -> operands.getFirst();
                case ConstantInstruction constant -> Value.of(CONSTANT + constant.constantValue());
                case ArrayLoadInstruction _ -> operands.getFirst().withId(id);
                case ArrayStoreInstruction _ -> {
                    elements.computeIfAbsent(operands.getFirst().id(), _ -> new ArrayList<>())
                            .add(operands.getLast().id());
                    yield put(operands.getFirst(), operands.getLast());
                }
                case FieldInstruction access -> access(access, operands, id);
                case InvokeInstruction invoke -> invoke(Call.of(invoke), operands, id);
                case InvokeDynamicInstruction dynamic -> lambda(dynamic, operands, id);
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
            if (call.owner().equals(TEMPLATE) && call.name().equals("keys")) {
                List<String> ids = List.copyOf(elements.getOrDefault(operands.getFirst().id(), List.of()));
                keys.put(ids.toString(), ids);
                return Value.of(ids.toString());
            }
            List<Value> all = new ArrayList<>(operands);
            if (createsClosure(call, operands)) {
                all.set(0, closure(operands.getFirst().id(), call, "", operands.subList(1, operands.size())));
                put(operands.getFirst(), all.getFirst());
            }
            Value returned = call(call, all, held, id);
            if (!call.isStatic() && !operands.getFirst().mayBeBean()) {
                put(operands.getFirst(), Value.NOTHING.wrapping(returned.wrapped()));
            }
            return returned.withId(id);
        }

        /** Returns whether a call constructs an instance of a nested class through which the bean can be reached. */
        private boolean createsClosure(Call call, List<Value> operands) {
            return call.isConstructor()
                    && operands.getFirst().id().startsWith(place) // unlike a call of super or this
                    && code.resolve(call) != null
                    && operands.stream().skip(1).anyMatch(operand -> operand.mayBeBean() || operand.hasCode());
        }

        private Value lambda(InvokeDynamicInstruction dynamic, List<Value> captured, String id) {
            var bootstrap = dynamic.invokedynamic().bootstrap();
            if (!dynamic.bootstrapMethod().owner().displayName().equals("LambdaMetafactory")
                    || !(bootstrap.arguments().get(1) instanceof MethodHandleEntry handle)) {
                return Value.of(id);
            }
            Call target = switch (handle.kind()) {
                case MethodHandleInfo.REF_invokeStatic -> Call.of(handle.reference(), true, false);
                case MethodHandleInfo.REF_invokeSpecial -> Call.of(handle.reference(), false, false);
                case MethodHandleInfo.REF_newInvokeSpecial -> null;
                default -> Call.of(handle.reference(), false, true);
            };
            return target == null ? Value.of(id) : closure(id, target, dynamic.name().stringValue(), captured);
        }

        private Value access(FieldInstruction access, List<Value> operands, String id) {
            String name = access.name().stringValue();
            String owner = access.owner().asInternalName();
            FieldModel field = code.membersOf(owner).fields().get(name);
            boolean isStatic = access.opcode() == Opcode.GETSTATIC || access.opcode() == Opcode.PUTSTATIC;
            Value holder = isStatic ? Value.of(owner) : operands.getFirst();
            boolean isFinal = field == null ? isStatic : field.flags().has(AccessFlag.FINAL);
            Value captured = field == null || isFinal ? capturedBy(holder, name, id) : null;
            if (captured != null) {
                return captured;
            }
            if (access.opcode() == Opcode.GETFIELD || access.opcode() == Opcode.GETSTATIC) {
                return (beanFields.contains(field) ? Value.BEAN : Value.NOTHING)
                        .withId(isFinal ? holder.id() + "." + name : id);
            }
            Value stored = operands.getLast();
            // Spring overwrites the initial value of an injected field.
            if (stored.mayBeBean() && field != null && !MethodBody.hasAnnotation(field, "Autowired|Inject|Resource")) {
                beanFields.add(field);
            }
            return run(stored.closures(), Value.of(id), isStatic || holder.mayBeBean() ? held.detach() : held);
        }

        /** Returns the constructor's argument that an instance of a nested class keeps in a field, if there is one. */
        private @Nullable Value capturedBy(Value holder, String field, String id) {
            Value found = null;
            for (Closure instance : holder.closures()) {
                MethodBody constructor = methodsOf(instance).get(instance.target.signature());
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
}
