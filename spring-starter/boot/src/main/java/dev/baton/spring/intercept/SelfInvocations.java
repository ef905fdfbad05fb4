package dev.baton.spring.intercept;

import dev.baton.spring.intercept.MethodBody.Call;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.Opcodes;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.NativeDetector;

/**
 * Finds the calls that a bean makes to its own annotated methods, which bypass the proxy. From each method that others
 * can call, it follows {@code this} through helpers, lambdas and nested classes. Such a call is harmless if the first
 * method has the same lock.
 *
 * <p>A value is named after the slot in which that first method receives it, so that keys can be compared.
 */
final class SelfInvocations {
    private static final Logger LOG = LoggerFactory.getLogger(SelfInvocations.class);
    private static final String THIS = Origins.ofSlot(0);
    private static final String PERHAPS_THIS = DeclaredLock.UNKNOWN + "0";
    private static final String LIFECYCLE = "PostConstruct|PreDestroy";
    private static final Pattern LOCKS_IN_CODE =
            Pattern.compile("^dev/baton/(spring/lock/LockTemplate|recipes/(lock|leader)/)|LockRegistry\\.");
    private static final Pattern STARTS_THREADS = Pattern.compile(
            "(Executor|ExecutorService|Scheduler)\\.|Async\\(|Thread\\.<init>|\\.(launch|subscribe)[$(]");
    private static final Pattern AWAITS = Pattern.compile("Future\\.(join|get)\\(|\\.block");

    private final ConfigurableBeanFactory beans;
    private final BeanCode code;
    private final Class<? extends Annotation> annotation;
    private final boolean subclassProxy;
    private final Map<String, Method> annotated = new HashMap<>();

    /** The descriptors of the types through which other code can call an annotated method. */
    private final Set<String> lockedTypes = new HashSet<>();

    private final Set<List<Object>> visited = new HashSet<>();
    private final Set<MethodBody> reached = new HashSet<>();
    private final Map<String, Method> certain = new TreeMap<>();
    private final Set<String> doubtful = new TreeSet<>();

    /**
     * The method at which a chain of calls starts.
     *
     * @param mayHaveMore whether the chain may hold locks that no annotation shows, or may never run
     * @param mayHaveLess whether the chain may have moved to a thread without the locks
     */
    private record Entry(MethodBody method, List<DeclaredLock> locks, boolean mayHaveMore, boolean mayHaveLess) {}

    private SelfInvocations(
            ConfigurableBeanFactory beans,
            Class<?> type,
            Class<? extends Annotation> annotation,
            boolean subclassProxy) {
        this.beans = beans;
        this.code = new BeanCode(type);
        this.annotation = annotation;
        this.subclassProxy = subclassProxy;
    }

    /** Refuses a class that certainly bypasses one of the given methods' annotations, and warns if it may. */
    static void check(
            ConfigurableBeanFactory beans,
            Class<?> type,
            Set<Method> methods,
            Class<? extends Annotation> annotation,
            boolean subclassProxy) {
        // A native image has no class files. The application's tests on the JVM make the check.
        if (!NativeDetector.inNativeImage()) {
            new SelfInvocations(beans, type, annotation, subclassProxy).check(methods);
        }
    }

    private void check(Set<Method> methods) {
        methods.stream()
                .map(BridgeMethodResolver::findBridgedMethod)
                .forEach(method -> annotated.put(BeanCode.signatureOf(method), method));
        lockedTypes.addAll(code.typesWith(annotated.keySet()));
        code.methods()
                .filter(this::isEntry)
                .sorted(Comparator.comparing((MethodBody method) -> !isExposed(method))
                        .thenComparing(method -> method.is(Opcodes.ACC_PRIVATE)))
                .forEachOrdered(this::start);
        String remedy = "Call the method through the proxy, for example by injecting the bean into itself with @Lazy,"
                + " or move it to another bean. To lock in code, use LockTemplate. If the caller needs no lock of its"
                + " own, let both call a private method without the annotation.";
        if (!certain.isEmpty() && code.isComplete()) {
            throw Annotated.refusal(
                    annotation,
                    certain.values().iterator().next(),
                    "a call from the same object bypasses the annotation: " + String.join(", ", certain.keySet()),
                    remedy);
        }
        doubtful.addAll(certain.keySet());
        doubtful.forEach(call -> LOG.warn(
                "{}, which may bypass @{}: a call from the same object does not pass the proxy. {}",
                call,
                annotation.getSimpleName(),
                remedy));
    }

    private boolean isEntry(MethodBody method) {
        // Nearly every functional interface has combinators such as andThen, and few beans use them.
        boolean combinator =
                code.ownerOf(method).isInterface() && method.signature().endsWith(")L" + method.owner() + ";");
        return !combinator
                && !method.is(Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC)
                && method.equals(code.resolve(Opcodes.INVOKEVIRTUAL, method.owner(), method.signature()));
    }

    private boolean isExposed(MethodBody method) {
        return method.is(Opcodes.ACC_PUBLIC)
                || annotated.containsKey(method.signature())
                || code.hasAnnotation(method, LIFECYCLE + "|Scheduled|Listener");
    }

    private void start(MethodBody method) {
        if (subclassProxy
                && method.is(Opcodes.ACC_FINAL)
                && !method.is(Opcodes.ACC_PRIVATE)
                && !code.hasAnnotation(method, LIFECYCLE)) {
            runOnProxy(method);
            return;
        }
        // A helper runs under the locks of its callers, unless a neighbor in its package calls it too. A method that
        // the bean does not call may be a callback, whatever its visibility.
        boolean helper = !isExposed(method) && reached.contains(method);
        if (!helper || !method.is(Opcodes.ACC_PRIVATE | Opcodes.ACC_PROTECTED)) {
            // The application may never use the default methods that a library's interface offers.
            boolean offered = code.ownerOf(method).isInterface() && code.isFromLibrary(method);
            String descriptor = method.signature().substring(method.name().length());
            List<String> slots = IntStream.range(0, Origins.slots(descriptor, false))
                    .mapToObj(Origins::ofSlot)
                    .toList();
            follow(
                    method,
                    bind(slots),
                    new Entry(method, locksOf(method.signature(), slots), helper || offered, false));
        }
    }

    /**
     * Skips a method that the proxy cannot override, such as the final template method of a Quartz job, and its private
     * helpers. They run on the proxy itself, so their calls are intercepted.
     */
    private void runOnProxy(MethodBody method) {
        if (reached.add(method)) {
            method.calls().stream()
                    .map(call -> code.resolve(call.opcode(), call.owner(), call.signature()))
                    .filter(callee ->
                            callee != null && callee.is(Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL | Opcodes.ACC_STATIC))
                    .forEach(this::runOnProxy);
        }
    }

    private List<DeclaredLock> locksOf(String signature, List<String> slots) {
        Method method = annotated.get(signature);
        return method == null ? List.of() : DeclaredLock.of(beans, method, annotation, slots);
    }

    private static Map<String, String> bind(List<String> operands) {
        return IntStream.range(0, operands.size()).boxed().collect(Collectors.toMap(Origins::ofSlot, operands::get));
    }

    private static String valueOf(String origin, Map<String, String> values) {
        Set<String> possible = Origins.alternatives(origin).stream()
                .map(one -> values.getOrDefault(one, DeclaredLock.UNKNOWN))
                .collect(Collectors.toSet());
        if (possible.size() == 1) {
            return possible.iterator().next();
        }
        return possible.stream().anyMatch(SelfInvocations::mayBeThis) ? PERHAPS_THIS : DeclaredLock.UNKNOWN;
    }

    private static boolean mayBeThis(String value) {
        return value.equals(THIS) || value.equals(PERHAPS_THIS);
    }

    private static boolean calls(MethodBody method, Pattern callee) {
        return method.calls().stream()
                .anyMatch(call ->
                        callee.matcher(call.owner() + "." + call.signature()).find());
    }

    /** Examines the calls in a method, given the values of its slots and of the fields of nested objects, by origin. */
    private void follow(MethodBody method, Map<String, String> values, Entry start) {
        if (values.values().stream().noneMatch(SelfInvocations::mayBeThis)
                || !visited.add(List.of(method, values, start))) {
            return;
        }
        reached.add(method);
        boolean more = start.mayHaveMore() || calls(method, LOCKS_IN_CODE);
        boolean threads = calls(method, STARTS_THREADS);
        for (Call call : method.calls()) {
            List<String> operands = call.operands().stream()
                    .map(origin -> valueOf(origin, values))
                    .toList();
            boolean onBean = call.opcode() != Opcodes.INVOKESTATIC && !operands.isEmpty() && mayBeThis(operands.get(0));
            boolean creates = !onBean && !call.lambda() && call.signature().startsWith("<init>");
            Method target = annotated.get(call.signature());
            boolean outlives = isDeferred(target)
                    && !isDeferred(annotated.get(start.method().signature()))
                    && !calls(method, AWAITS);
            boolean less = start.mayHaveLess() || outlives || (threads && (creates || call.lambda()));
            Entry entry = new Entry(start.method(), start.locks(), more, less);
            // An override that calls its super method has been intercepted already.
            boolean toSuper = call.opcode() == Opcodes.INVOKESPECIAL
                    && !entry.locks().isEmpty()
                    && call.signature().startsWith(entry.method().name() + "(");
            MethodBody callee = onBean || creates || call.opcode() == Opcodes.INVOKESTATIC
                    ? code.resolve(call.opcode(), call.owner(), call.signature())
                    : null;
            if (onBean && !toSuper && target != null) {
                judge(entry, target, locksOf(call.signature(), operands), operands.get(0));
            } else if (callee == null) {
                if (!call.lambda() && operands.lastIndexOf(THIS) >= (onBean ? 1 : 0) && takesLockedType(call)) {
                    doubtful.add(
                            describe(entry) + " passes this to " + call.owner().replace('/', '.'));
                }
            } else if (creates) {
                followObject(callee, operands, values, entry);
            } else {
                follow(callee, bind(operands), entry);
            }
        }
    }

    private static boolean isDeferred(@Nullable Method method) {
        return method != null
                && (ResultCheck.adapterOf(method.getReturnType()) != null
                        || CompletionStage.class.isAssignableFrom(method.getReturnType()));
    }

    private boolean takesLockedType(Call call) {
        String parameters = call.signature().substring(0, call.signature().indexOf(')'));
        return lockedTypes.stream().anyMatch(parameters::contains);
    }

    private String describe(Entry entry) {
        return code.ownerOf(entry.method()).getSimpleName() + "."
                + entry.method().name();
    }

    /** Follows all methods of a new nested object, such as an anonymous class or a suspending lambda in Kotlin. */
    private void followObject(MethodBody constructor, List<String> operands, Map<String, String> values, Entry entry) {
        Map<String, String> fields = new HashMap<>(values);
        fields.keySet().removeIf(DeclaredLock::isSlot);
        Map<String, String> arguments = bind(operands);
        constructor.assignments().forEach((field, origin) -> fields.put(field, valueOf(origin, arguments)));
        // The superclass of a bound function reference in Kotlin keeps the receiver in this field.
        fields.putIfAbsent(Origins.ofField(constructor.owner(), "receiver"), valueOf(Origins.ofSlot(1), arguments));
        code.methodsOf(constructor.owner()).values().forEach(method -> follow(method, fields, entry));
    }

    private void judge(Entry entry, Method target, List<DeclaredLock> needed, String receiver) {
        if (!entry.mayHaveLess() && needed.stream().allMatch(lock -> lock.isAmong(entry.locks()))) {
            return;
        }
        String call = describe(entry) + " calls " + target.getName();
        if (!receiver.equals(THIS)
                || entry.mayHaveMore()
                || needed.stream().allMatch(lock -> lock.mayBeAmong(entry.locks()))) {
            doubtful.add(call);
        } else {
            certain.put(call, target);
        }
    }
}
