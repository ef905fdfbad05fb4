package dev.baton.spring.intercept;

import java.lang.reflect.Method;
import java.util.Objects;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;

/**
 * An intercepted call of an annotated method.
 *
 * @param method the method as the bean's class declares it
 * @param body proceeds with the call; run once per subscription if the result is reactive
 */
@SuppressWarnings("ArrayRecordComponent")
public record GuardedCall(
        Method method, Class<?> type, @Nullable Object[] arguments, Body body) {
    @FunctionalInterface
    public interface Body {
        @Nullable
        Object proceed(@Nullable Object[] arguments) throws Throwable;
    }

    public static GuardedCall of(MethodInvocation invocation) {
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis()));
        return new GuardedCall(
                AopUtils.getMostSpecificMethod(invocation.getMethod(), type),
                type,
                invocation.getArguments(),
                arguments -> ((ProxyMethodInvocation) invocation)
                        .invocableClone(arguments.clone())
                        .proceed());
    }

    public @Nullable Object proceed() throws Throwable {
        return body.proceed(arguments);
    }

    /** Returns whether the work starts only when the result is subscribed to. */
    public boolean isReactive() {
        return isReactive(method);
    }

    public static boolean isReactive(Method method) {
        return KotlinDetector.isSuspendingFunction(method) || ResultCheck.adapterOf(method.getReturnType()) != null;
    }

    /** Returns the name of the method for messages. */
    public String describe() {
        return type.getSimpleName() + "." + method.getName();
    }
}
