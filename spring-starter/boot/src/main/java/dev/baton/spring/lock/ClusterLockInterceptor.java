package dev.baton.spring.lock;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.GuardedCall;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.expression.AnnotatedElementKey;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.CachedExpressionEvaluator;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.spel.standard.SpelExpression;

/** Derives the lock of a call from its {@link ClusterLock} and its arguments. Thread-safe. */
final class ClusterLockInterceptor extends CachedExpressionEvaluator implements MethodInterceptor {
    private final ConfigurableBeanFactory beans;
    private final BatonLockProperties properties;
    private final LockedCalls locks;
    private final Map<ExpressionKey, Expression> expressions = new ConcurrentHashMap<>();

    /** Caches the resolved lock names. If a refresh changed a name, new callers would not wait for the current holder. */
    private final Map<String, String> names = new ConcurrentHashMap<>();

    ClusterLockInterceptor(ConfigurableBeanFactory beans, BatonLockProperties properties, LockedCalls locks) {
        BatonConfigurationException.checkedPath("baton.lock.root", properties.root());
        this.beans = beans;
        this.properties = properties;
        this.locks = locks;
    }

    /**
     * Checks the annotation of a method.
     *
     * @throws BatonConfigurationException if a name, a timeout or a key is invalid
     */
    void check(Class<?> type, Method method) {
        ClusterLock lock = annotationOf(method);
        name(lock, method);
        try {
            if (timeout(lock).isNegative()) {
                throw new IllegalArgumentException("it must not be negative");
            }
        } catch (IllegalArgumentException e) {
            throw Annotated.refusal(
                    ClusterLock.class,
                    method,
                    "the timeout " + lock.timeout() + " is invalid: " + e.getMessage(),
                    "Use a duration such as 10s or 500ms, or 0s for a call that does not wait.");
        }
        try {
            SpelExpression key = getParser().parseRaw(lock.key().isEmpty() ? "''" : lock.key());
            KeyCheck.checkExpression(
                    key.getAST(), method, type, getParameterNameDiscoverer().getParameterNames(method));
        } catch (ParseException e) {
            throw Annotated.refusal(
                    ClusterLock.class,
                    method,
                    "the key " + lock.key() + " is not a valid expression: " + e.getMessage(),
                    "Refer to a parameter with #, for example #id.");
        } catch (IllegalArgumentException e) {
            throw Annotated.refusal(
                    ClusterLock.class,
                    method,
                    "the key " + lock.key() + " is invalid: " + e.getMessage(),
                    KeyCheck.ADVICE);
        }
    }

    private static ClusterLock annotationOf(Method method) {
        return Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, ClusterLock.class));
    }

    private String name(ClusterLock lock, Method method) {
        return names.computeIfAbsent(
                lock.name(), text -> Annotated.name(ClusterLock.class, method, () -> Annotated.resolve(beans, text)));
    }

    private Duration timeout(ClusterLock lock) {
        return DurationStyle.detectAndParse(Annotated.resolve(beans, lock.timeout()));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        GuardedCall call = GuardedCall.of(invocation);
        ClusterLock lock = annotationOf(call.method());
        Object target = Objects.requireNonNull(invocation.getThis());
        String name = name(lock, call.method());
        String key = lock.key().isEmpty()
                ? name
                : name + ":" + key(lock, call.method(), call.type(), target, call.arguments());
        String path = properties.keyMapping().pathOf(properties.root(), key);
        return locks.invoke(call, List.of(path), timeout(lock), properties.layout());
    }

    private String key(ClusterLock lock, Method method, Class<?> type, Object target, @Nullable Object[] arguments) {
        MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(
                new Root(method, type, target, arguments), method, arguments, getParameterNameDiscoverer());
        context.setBeanResolver(new BeanFactoryResolver((BeanFactory) beans));
        Object key = getExpression(expressions, new AnnotatedElementKey(method, type), lock.key())
                .getValue(context);
        if (key == null) {
            throw new IllegalArgumentException("the key of @ClusterLock is null: " + lock.key() + " of " + method);
        }
        try {
            return KeyCheck.textOf(key, lock.key());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the key " + lock.key() + " of @ClusterLock on " + method + " is invalid: " + e.getMessage() + ". "
                            + KeyCheck.ADVICE,
                    e);
        }
    }

    /** The value of {@code #root} in expressions, with the same property names as in Spring's cache annotations. */
    public record Root(
            Method method,
            Class<?> targetClass,
            Object target,
            @Nullable Object[] args) {
        public Method getMethod() {
            return method;
        }

        public String getMethodName() {
            return method.getName();
        }

        public Class<?> getTargetClass() {
            return targetClass;
        }

        public Object getTarget() {
            return target;
        }

        public @Nullable Object[] getArgs() {
            return args;
        }
    }
}
