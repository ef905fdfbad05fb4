package dev.baton.spring.intercept;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Rejects return types whose work would outlive the lock, the leadership or the job run. */
public final class ResultCheck {
    static final String FLOW = "kotlinx.coroutines.flow.Flow";

    /**
     * Kotlin's {@code Deferred} is unsupported: Spring adapts it to a publisher, but cancelling that publisher does not
     * cancel the coroutine.
     */
    private static final String KOTLIN_DEFERRED = "kotlinx.coroutines.Deferred";

    /** Types that do their work after the method has returned. Most come from optional libraries. */
    private static final Set<String> DEFERRED = Set.of(
            "java.util.Iterator",
            "java.util.concurrent.Callable",
            "java.util.concurrent.CompletionStage",
            "java.util.concurrent.Flow$Publisher",
            "java.util.concurrent.Future",
            "java.util.stream.BaseStream",
            "kotlin.sequences.Sequence",
            "kotlinx.coroutines.Job",
            "kotlinx.coroutines.channels.ReceiveChannel",
            FLOW,
            "org.reactivestreams.Publisher",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    /**
     * The maximum depth of type arguments to inspect, which bounds the search in recursive types. Enough for
     * {@code Mono<ResponseEntity<Flux<T>>>}.
     */
    private static final int MAX_TYPE_DEPTH = 3;

    private static final String SUPPORTED =
            "Return the finished result, a CompletableFuture, a Mono or a Flux. The lock"
                    + " is held until those complete.";

    private ResultCheck() {}

    /** Rejects a suspend function that returns a flow, for features that cancel a call and then wait for its end. */
    public static void checkCancellable(Method method, Class<? extends Annotation> annotation) {
        if (KotlinDetector.isSuspendingFunction(method)
                && FLOW.equals(
                        new MethodParameter(method, -1).getParameterType().getName())) {
            throw Annotated.refusal(
                    annotation,
                    method,
                    "the suspend function returns a Flow, whose end cannot be observed after a cancellation",
                    "Remove suspend, or collect the flow in the function.");
        }
    }

    /** Checks the declared return type of an annotated method. */
    static void check(Method method, Class<? extends Annotation> annotation) {
        boolean suspending = KotlinDetector.isSuspendingFunction(method);
        // Without these libraries, Spring calls a suspend function like any other method, and it returns at its first
        // suspension point.
        if (suspending
                && !(isPresent("kotlinx.coroutines.reactor.MonoKt") && KotlinDetector.isKotlinReflectPresent())) {
            throw Annotated.refusal(
                    annotation,
                    method,
                    "Spring cannot observe the completion of a suspend function",
                    "Add the dependencies org.jetbrains.kotlinx:kotlinx-coroutines-reactor and"
                            + " org.jetbrains.kotlin:kotlin-reflect.");
        }
        ResolvableType result = ResolvableType.forMethodParameter(new MethodParameter(method, -1));
        Class<?> type = result.toClass();
        ReactiveAdapter adapter = adapterOf(type);
        if (adapter != null && !isPresent("reactor.core.publisher.Flux")) {
            throw Annotated.refusal(
                    annotation,
                    method,
                    "the method returns a " + type.getSimpleName() + ", which needs Reactor",
                    "Add the dependency io.projectreactor:reactor-core.");
        }
        boolean awaited = suspending
                ? FLOW.equals(type.getName())
                : type == CompletableFuture.class
                        || type == CompletionStage.class
                        || (adapter != null
                                && type.isAssignableFrom(adapter.getReactiveType())
                                && !KOTLIN_DEFERRED.equals(type.getName()));
        Class<?> deferred = !awaited && (adapter != null || isDeferred(type)) ? type : deferredIn(result, 1);
        if (deferred != null) {
            throw Annotated.refusal(
                    annotation,
                    method,
                    "the method returns a " + deferred.getSimpleName()
                            + ", whose work would continue after the lock is released",
                    SUPPORTED);
        }
    }

    /** Checks the value returned by a method that is declared to return {@code Object} or a type variable. */
    public static void checkValue(String method, @Nullable Object result) {
        checkValue(method, result, "Declare the return type. " + SUPPORTED);
    }

    /** Rejects a deferred result with the given remedy. */
    public static void checkValue(String subject, @Nullable Object result, String remedy) {
        if (result != null && (isDeferred(result.getClass()) || adapterOf(result.getClass()) != null)) {
            throw new IllegalStateException(subject + " returned a "
                    + result.getClass().getName()
                    + ", whose work would continue after the lock is released. " + remedy);
        }
    }

    /** Returns the adapter of a reactive type, or null for other types. A future is not lazy, so it has none. */
    public static @Nullable ReactiveAdapter adapterOf(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type)
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
    }

    private static @Nullable Class<?> deferredIn(ResolvableType type, int depth) {
        ResolvableType[] arguments =
                type.isArray() ? new ResolvableType[] {type.getComponentType()} : type.getGenerics();
        for (ResolvableType argument : arguments) {
            if (isDeferred(argument.toClass())) {
                return argument.toClass();
            }
            Class<?> nested = depth < MAX_TYPE_DEPTH ? deferredIn(argument, depth + 1) : null;
            if (nested != null) {
                return nested;
            }
        }
        return null;
    }

    private static boolean isDeferred(@Nullable Class<?> type) {
        return type != null
                && (DEFERRED.contains(type.getName())
                        || isDeferred(type.getSuperclass())
                        || Arrays.stream(type.getInterfaces()).anyMatch(ResultCheck::isDeferred));
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, ResultCheck.class.getClassLoader());
    }
}
