package dev.baton.spring.intercept;

import dev.baton.spring.intercept.CallTracer.Miss;
import dev.baton.spring.intercept.MethodBody.Call;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;

/**
 * Refuses a bean that calls one of its own annotated methods, which bypasses the proxy, unless the caller is shown to
 * hold the same lock with the same key. It starts a {@link CallTracer} at each method that other code can call.
 */
final class SelfInvocations {
    private static final String LIFECYCLE = "PostConstruct|PreDestroy";

    private final ConfigurableBeanFactory beans;
    private final Class<?> type;
    private final Class<? extends Annotation> annotation;
    private final boolean subclassProxy;
    private final Map<String, Method> annotated = new HashMap<>();

    /** The method that each refused call runs, by the call's description. */
    private final SequencedMap<String, Method> refused = new TreeMap<>();

    /** What some of the refused calls need in addition to the usual remedy. */
    private final Set<String> advice = new TreeSet<>();

    private SelfInvocations(
            ConfigurableBeanFactory beans,
            Class<?> type,
            Class<? extends Annotation> annotation,
            boolean subclassProxy) {
        this.beans = beans;
        this.type = type;
        this.annotation = annotation;
        this.subclassProxy = subclassProxy;
    }

    /** Refuses a class that can bypass the annotation of one of the given methods. */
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
                .forEach(method -> annotated.put(signatureOf(method), method));
        BeanCode code = new BeanCode(type);
        Relevance relevance = new Relevance(code, annotated.keySet());
        if (relevance.isEmpty()) {
            return;
        }
        List<MethodBody> entries = code.methods()
                .filter(method -> !method.is(AccessFlag.SYNTHETIC) && !isOfferedByLibrary(method))
                .sorted(Comparator.comparing(method -> method.is(AccessFlag.PRIVATE)))
                .toList();
        // A method can read a field before the one that stores the bean in it has been followed.
        for (int known = -1; known < code.beanFields().size(); ) {
            known = code.beanFields().size();
            CallTracer tracer = new CallTracer(code, relevance, isLock(), this::examine);
            // A private method runs under the locks of its callers. If it has none, it may be a callback.
            entries.stream()
                    .filter(method -> !method.is(AccessFlag.PRIVATE)
                            || !tracer.hasReached(method)
                            || method.hasAnnotation(LIFECYCLE + "|Scheduled|Listener"))
                    .forEachOrdered(method -> enter(tracer, method));
        }
        if (!refused.isEmpty()) {
            throw Annotated.refusal(
                    annotation,
                    refused.firstEntry().getValue(),
                    "a call from the same object bypasses the annotation: " + String.join("; ", refused.keySet()),
                    remedy());
        }
    }

    /** Returns false for elections and jobs, which have neither keys nor a counterpart in code. */
    private boolean isLock() {
        return ClassUtils.hasMethod(annotation, "keys");
    }

    private static String signatureOf(Method method) {
        return method.getName()
                + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .descriptorString();
    }

    /** Returns whether a method is a default method of a library's interface, which the application may never use. */
    private boolean isOfferedByLibrary(MethodBody method) {
        return method.owner().isInterface()
                && !Objects.equals(
                        method.owner().getProtectionDomain().getCodeSource(),
                        type.getProtectionDomain().getCodeSource());
    }

    private void enter(CallTracer tracer, MethodBody method) {
        // A method that the proxy cannot override, such as the final template method of a Quartz job, runs on the proxy
        // itself, so its calls are intercepted.
        boolean onProxy = subclassProxy
                && method.is(AccessFlag.FINAL)
                && !method.is(AccessFlag.PRIVATE)
                && !method.hasAnnotation(LIFECYCLE);
        List<Value> receiver = onProxy || method.is(AccessFlag.STATIC) ? List.of() : List.of(Value.BEAN);
        List<Value> operands = CallTracer.fill(receiver, method.operandCount(), Value.of("parameter"));
        Method own = method.is(AccessFlag.PRIVATE) ? null : annotated.get(method.signature());
        HeldLocks held = new HeldLocks(locksOf(own, operands), own != null && isDeferred(own), false);
        for (Miss miss : tracer.enter(method, operands, held)) {
            String call = method.owner().getSimpleName() + "." + method.name() + " calls "
                    + miss.target().getName();
            refused.put(call + ", which needs " + describe(miss.needed()) + ", but " + describe(miss), miss.target());
            advice.add(adviceFor(method, miss));
        }
    }

    private String adviceFor(MethodBody entry, Miss miss) {
        if (miss.ofSuper()) {
            return " That reference cannot replace super, so keep the overridden method's lock and key, or move its work"
                    + " into a protected method without the annotation.";
        }
        if (entry.name().equals("<init>") || entry.hasAnnotation("PostConstruct")) {
            return " While the bean is created, that reference does not work, so make the call in an @EventListener for"
                    + " ApplicationReadyEvent.";
        }
        return entry.is(AccessFlag.PUBLIC) || entry.is(AccessFlag.PRIVATE) || annotated.containsKey(entry.signature())
                ? ""
                : " If only methods with that lock use the caller, make it private, or give it the annotation too.";
    }

    private List<DeclaredLock> locksOf(@Nullable Method method, List<Value> operands) {
        return method == null ? List.of() : DeclaredLock.of(beans, method, annotation, operands);
    }

    private static boolean isDeferred(Method method) {
        return ResultCheck.adapterOf(method.getReturnType()) != null
                || CompletionStage.class.isAssignableFrom(method.getReturnType());
    }

    private @Nullable Miss examine(Call call, MethodBody callee, List<Value> operands, HeldLocks held) {
        if (callee.is(AccessFlag.PRIVATE) || call.isConstructor()) {
            return null;
        }
        // A call of super runs a method that may have another annotation than its override, or none.
        Method target = call.isVirtual()
                ? annotated.get(callee.signature())
                : Stream.of(callee.owner().getDeclaredMethods())
                        .filter(method -> signatureOf(method).equals(callee.signature()))
                        .findAny()
                        .orElse(null);
        List<DeclaredLock> needed = locksOf(target, operands);
        if (target == null) {
            return null;
        }
        HeldLocks left = isDeferred(target) && !held.waits() ? held.detach() : held;
        return needed.stream().allMatch(lock -> lock.isAmong(left.locks()))
                ? null
                : new Miss(target, needed, left, !call.isVirtual());
    }

    private static String describe(List<DeclaredLock> locks) {
        return locks.stream().map(DeclaredLock::description).distinct().collect(Collectors.joining(" and "));
    }

    private static String describe(Miss miss) {
        List<DeclaredLock> held = miss.held().locks();
        if (held.isEmpty()) {
            return miss.held().detached()
                    ? "that work can run on another thread or after the caller's lock is released"
                    : "it holds no such lock";
        }
        boolean sameName = held.stream()
                .anyMatch(one -> one.name().equals(miss.needed().getFirst().name()));
        return "it holds " + describe(held) + (sameName ? ", and the call's key is another one or is computed" : "");
    }

    private String remedy() {
        return "If the caller already holds that lock until the work has ended, let both call a private method without"
                + " the annotation. Otherwise, "
                + (isLock() ? "add the key to the caller's keys if the name is the same, or " : "")
                + "inject the bean into itself with @Lazy, and call that reference outside a transaction."
                + String.join("", advice);
    }
}
