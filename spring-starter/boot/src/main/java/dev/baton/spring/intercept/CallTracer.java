package dev.baton.spring.intercept;

import dev.baton.spring.intercept.MethodBody.Call;
import dev.baton.spring.intercept.Value.Closure;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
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
    static final String TEMPLATE = "dev/baton/spring/lock/LockTemplate";

    /** Limits the work for a recursion or a loop that wraps a closure in a new one each time. */
    static final int MAX_ROUNDS = 4;

    /** Past this many different calls of one method from one entry, closures are no longer followed into it. */
    private static final int MAX_CONTEXTS = 64;

    private final BeanCode code;
    private final Relevance relevance;
    private final OtherCode others;
    private final boolean withTemplate;
    private final Judge judge;
    private final Map<List<Object>, Outcome> outcomes = new HashMap<>();
    private final Map<MethodBody, Integer> contexts = new HashMap<>();
    private final Map<List<Object>, Closure> closures = new HashMap<>();

    /** The IDs of the keys in each result of {@code LockTemplate.keys}, by its own ID. */
    private final Map<String, List<String>> keys = new HashMap<>();

    private final Deque<MethodBody> stack = new ArrayDeque<>();

    /** The closures that are being followed, and those that were followed early, each with the locks at that point. */
    private final Set<List<Object>> running = new HashSet<>();

    private final Set<List<Object>> forgotten = new HashSet<>();
    private final Set<MethodBody> reached = new HashSet<>();

    /** What the method on top of the stack has found so far. */
    private Set<Miss> misses = new HashSet<>();

    /** A call that lacks the locks that its method needs. */
    record Miss(Method target, List<DeclaredLock> needed, HeldLocks held, boolean ofSuper) {}

    interface Judge {
        /** Examines a call on the bean, and returns null if it is harmless. */
        @Nullable
        Miss examine(Call call, MethodBody callee, List<Value> operands, HeldLocks held);
    }

    private record Outcome(Value result, Set<Miss> misses) {
        static final Outcome NONE = new Outcome(Value.NOTHING, Set.of());
    }

    /**
     * Creates a tracer.
     *
     * @param withTemplate whether the locks of {@code LockTemplate} count, which they do not for elections and jobs
     */
    CallTracer(BeanCode code, Relevance relevance, boolean withTemplate, Judge judge) {
        this.code = code;
        this.relevance = relevance;
        this.others = new OtherCode(code);
        this.withTemplate = withTemplate;
        this.judge = judge;
    }

    boolean hasReached(MethodBody method) {
        return reached.contains(method);
    }

    /** Follows a call that other code makes. */
    Set<Miss> enter(MethodBody method, List<Value> operands, HeldLocks held) {
        contexts.clear();
        misses = new HashSet<>();
        Value result = follow(method, operands, held);
        // The locks outlast the work inside a future or a publisher that the method returns.
        escape(held.waits() ? new Value(result.id(), false, result.closures(), Set.of()) : result, held);
        return misses;
    }

    /** Returns the operands that are known, followed by as many as are missing, each with an ID of its own. */
    static List<Value> fill(List<Value> known, int count, Value other) {
        Stream<Value> missing = IntStream.range(known.size(), count).mapToObj(i -> other.withId(other.id() + "#" + i));
        return Stream.concat(known.stream(), missing).toList();
    }

    private Value follow(MethodBody method, List<Value> operands, HeldLocks held) {
        if (operands.stream().anyMatch(Value::isRelevant)) {
            if (contexts.getOrDefault(method, 0) < MAX_CONTEXTS && Collections.frequency(stack, method) < MAX_ROUNDS) {
                return evaluate(method, operands, held);
            }
            // Past a limit, the closures are judged here, as if the method were other code.
            operands.stream()
                    .flatMap(operand -> operand.closures().stream())
                    .filter(closure -> forgotten.add(List.of(closure, held)))
                    .forEach(closure -> run(Set.of(closure), Value.of("forgotten"), held));
        }
        // Of a method that is not relevant, all that matters is whether it returns the bean, or stores it.
        return relevance.includes(method)
                ? evaluate(method, rename(operands, method, held), held)
                : evaluate(method, forget(operands), HeldLocks.NONE);
    }

    /** Keeps of each value only whether it can be the bean. */
    private static List<Value> forget(List<Value> values) {
        return values.stream()
                .map(value -> value.mayBeBean() ? Value.BEAN : Value.NOTHING)
                .toList();
    }

    /** Also keeps which values are equal, constant, or part of a held lock's key, so that most calls look alike. */
    private List<Value> rename(List<Value> values, MethodBody method, HeldLocks held) {
        List<String> ids = values.stream().map(Value::id).toList();
        return values.stream()
                .map(value -> {
                    String id = value.id();
                    boolean stays = id.equals(Value.BEAN.id())
                            || keys.containsKey(id)
                            || (withTemplate && value.constant() != null)
                            || held.locks().stream().anyMatch(lock -> lock.uses(id));
                    return new Value(
                            stays ? id : placeOf(method) + "#" + ids.indexOf(id),
                            value.mayBeBean(),
                            Set.of(),
                            Set.of());
                })
                .toList();
    }

    /** Names the next call of a method, so that its values differ from those of its calls that are under way. */
    String placeOf(MethodBody method) {
        return method.owner().getName() + "." + method.signature() + Collections.frequency(stack, method);
    }

    private Value evaluate(MethodBody method, List<Value> operands, HeldLocks held) {
        List<Object> context = List.of(method, operands, held);
        Outcome outcome = Collections.frequency(stack, method) < MAX_ROUNDS
                ? outcomes.putIfAbsent(context, Outcome.NONE)
                : Outcome.NONE;
        if (outcome == null) {
            Set<Miss> outer = misses;
            misses = new HashSet<>();
            contexts.merge(method, 1, Integer::sum);
            reached.add(method);
            boolean waits = held.waits() || method.calls().stream().anyMatch(OtherCode::awaits);
            Frame frame = new Frame(this, code, method, operands, held.with(List.of(), waits));
            stack.push(method);
            outcome = new Outcome(frame.evaluate(), misses);
            stack.pop();
            outcomes.put(context, outcome);
            misses = outer;
        }
        misses.addAll(outcome.misses());
        return outcome.result();
    }

    /** Follows a call, and returns its result. The ID names the place of the call. */
    Value call(Call call, List<Value> operands, HeldLocks held, String id) {
        Value receiver = call.isStatic() ? Value.NOTHING : operands.getFirst();
        MethodBody callee = receiver.mayBeBean() ? code.resolveOnBean(call) : code.resolve(call);
        if (callee != null) {
            Miss miss = receiver.mayBeBean() ? judge.examine(call, callee, operands, held) : null;
            if (miss == null) {
                return follow(callee, operands, held);
            }
            misses.add(miss);
            return Value.NOTHING;
        }
        Value result = Value.NOTHING;
        boolean unknown = receiver.closures().isEmpty() || !call.isVirtual();
        if (unknown && call.isVirtual() && operands.stream().anyMatch(Value::mayBeBean)) {
            // The receiver may be an instance of a nested class, such as a strategy or a constant of an enum.
            relevance.implementationsOf(call).forEach(method -> follow(method, operands, held));
        }
        for (Closure closure : call.isVirtual() ? receiver.closures() : Set.<Closure>of()) {
            MethodBody method = methodsOf(closure).get(call.signature());
            List<Value> all = Stream.concat(
                            closure.captured.stream(), operands.stream().skip(1))
                    .toList();
            if (method != null) {
                result = result.or(follow(method, operands, held));
            } else if (closure.method.equals(call.name()) && all.size() == closure.target.operandCount()) {
                result = result.or(call(closure.target, all, held, id));
            } else {
                unknown = true;
            }
        }
        return unknown && operands.stream().anyMatch(Value::hasCode)
                ? result.or(hand(call, operands, held, id))
                : result;
    }

    /** Follows the closures that a call hands to other code, and returns a value with those that it may keep. */
    private Value hand(Call call, List<Value> operands, HeldLocks held, String id) {
        boolean detached = others.startsTasks(call) || (OtherCode.completesLater(call) && !held.waits());
        HeldLocks inside = detached ? held.detach() : held;
        if (withTemplate && call.owner().equals(TEMPLATE) && operands.size() > 2) {
            inside = held.with(templateLocks(operands), call.name().startsWith("call"));
        }
        Value given = Value.of(id);
        Value kept = Value.of(id);
        for (int i = 0; i < operands.size(); i++) {
            Set<Closure> wrapped = operands.get(i).wrapped();
            given = given.wrapping(wrapped);
            kept = wrapped.isEmpty() || others.usesUp(call, i) ? kept : kept.wrapping(wrapped);
        }
        run(detached ? given.wrapped() : Set.of(), given, inside);
        // An instance that calls the constructor of its superclass does not yet hand itself over.
        for (int i = call.isConstructor() ? 1 : 0; i < operands.size(); i++) {
            Set<Closure> tasks = operands.get(i).closures();
            Value returned = run(tasks, given, inside);
            run(returned.closures(), given, detached ? inside : held);
            kept = kept.wrapping(returned.closures()).wrapping(returned.wrapped());
            kept = !tasks.isEmpty() && others.keeps(call, i) ? kept.wrapping(tasks) : kept;
        }
        return kept;
    }

    /** Follows the closures in a value that outlives the call, so that they can run without its locks. */
    void escape(Value value, HeldLocks held) {
        for (Set<Closure> tasks : List.of(value.closures(), value.wrapped())) {
            run(run(tasks, Value.of("later"), held.detach()).closures(), Value.of("later'"), held.detach());
        }
    }

    /** Returns the result of {@code LockTemplate.keys}, given the IDs of its arguments. */
    Value keys(List<String> ids) {
        keys.put(ids.toString(), List.copyOf(ids));
        return Value.of(ids.toString());
    }

    /** Returns the locks that a call of {@code LockTemplate} takes, given the template, a name, perhaps a key, and a task. */
    private List<DeclaredLock> templateLocks(List<Value> operands) {
        String name = operands.get(1).constant();
        String key = operands.size() == 3 ? "" : operands.get(2).id();
        return keys.getOrDefault(key, List.of(key)).stream()
                .map(one -> DeclaredLock.ofTemplate(name, one))
                .toList();
    }

    /** Follows whatever other code can call on closures, with arguments that are like the given value. */
    Value run(Set<Closure> tasks, Value argument, HeldLocks held) {
        Value result = Value.NOTHING;
        for (Closure task : tasks) {
            if (!running.add(List.of(task, held))) {
                continue; // it has handed itself on
            }
            if (!task.method.isEmpty()) {
                List<Value> operands = fill(task.captured, task.target.operandCount(), argument);
                result = result.or(call(task.target, operands, held, argument.id() + "'"));
            }
            for (MethodBody method : methodsOf(task).values()) {
                if (!method.is(AccessFlag.PRIVATE)
                        && !method.is(AccessFlag.STATIC)
                        && !method.name().equals("<init>")) {
                    Value instance = new Value("instance", false, Set.of(task), Set.of());
                    result = result.or(follow(method, fill(List.of(instance), method.operandCount(), argument), held));
                }
            }
            running.remove(List.of(task, held));
        }
        return result;
    }

    /** Returns the methods of an instance, and none for a lambda. */
    Map<String, MethodBody> methodsOf(Closure instance) {
        return instance.method.isEmpty()
                ? code.membersOf(instance.target.owner()).methods()
                : Map.of();
    }

    Value closure(String id, Call target, String method, List<Value> values) {
        boolean relevant = relevance.includes(target) || values.stream().anyMatch(Value::isRelevant);
        List<Value> captured = relevant ? values : forget(values);
        Closure closure = closures.computeIfAbsent(
                List.of(target, method, captured), _ -> new Closure(target, method, captured, relevant));
        return new Value(id, false, Set.of(closure), Set.of());
    }
}
