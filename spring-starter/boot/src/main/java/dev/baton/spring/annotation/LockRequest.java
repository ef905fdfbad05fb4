package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.lock.KeyMapping;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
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

/**
 * The lock that one call of a method needs.
 *
 * @param method the method, for messages
 * @param path the path of the lock
 * @param timeout how long the call waits for it; zero if it does not wait
 */
record LockRequest(String method, String path, Duration timeout) {
    /** Returns the exception for a call that does not wait and finds the lock taken. */
    LockNotAcquiredException busy() {
        return new LockNotAcquiredException(method, path, true, null);
    }

    /** Returns the exception for a failed acquisition. */
    LockNotAcquiredException failed(BatonClient client, Throwable cause) {
        // a call that does not wait can only time out because no server answers
        boolean busy = cause instanceof LockTimeoutException
                && !timeout.isZero()
                && client.state() == ConnectionState.CONNECTED;
        return new LockNotAcquiredException(method, path, busy, cause);
    }

    /** Builds requests from the {@link ClusterLock} annotation and the call arguments. Thread-safe. */
    static final class Factory extends CachedExpressionEvaluator {
        private final ConfigurableBeanFactory beans;
        private final String root;
        private final KeyMapping keyMapping;
        private final Map<ExpressionKey, Expression> expressions = new ConcurrentHashMap<>();

        /**
         * Caches the resolved lock names. If a refresh changed a name, new callers would not wait for the current
         * holder.
         */
        private final Map<String, String> names = new ConcurrentHashMap<>();

        Factory(ConfigurableBeanFactory beans, String root, KeyMapping keyMapping) {
            this.beans = beans;
            this.root = root;
            this.keyMapping = keyMapping;
        }

        /**
         * Checks the annotations of a bean.
         *
         * @throws BatonConfigurationException if a name, a timeout or a key is invalid
         */
        void check(Class<?> type) {
            Annotated.methods(type, ClusterLock.class).forEach((method, lock) -> {
                name(lock, method);
                try {
                    if (timeout(lock).isNegative()) {
                        throw new IllegalArgumentException("it must not be negative");
                    }
                } catch (IllegalArgumentException e) {
                    throw ProxyCheck.refusal(
                            ClusterLock.class,
                            method,
                            "the timeout " + lock.timeout() + " is invalid: " + e.getMessage(),
                            "Use a duration such as 10s or 500ms, or 0s for a call that does not wait.");
                }
                try {
                    SpelExpression key = getParser().parseRaw(lock.key().isEmpty() ? "''" : lock.key());
                    KeyCheck.checkExpression(
                            key.getAST(),
                            method,
                            type,
                            getParameterNameDiscoverer().getParameterNames(method));
                } catch (ParseException e) {
                    throw ProxyCheck.refusal(
                            ClusterLock.class,
                            method,
                            "the key " + lock.key() + " is not a valid expression: " + e.getMessage(),
                            "Refer to a parameter with #, for example #id.");
                } catch (IllegalArgumentException e) {
                    throw ProxyCheck.refusal(
                            ClusterLock.class,
                            method,
                            "the key " + lock.key() + " is invalid: " + e.getMessage(),
                            KeyCheck.ADVICE);
                }
            });
        }

        private String name(ClusterLock lock, Method method) {
            return names.computeIfAbsent(
                    lock.name(),
                    text -> Annotated.name(ClusterLock.class, method, () -> Annotated.resolve(beans, text)));
        }

        private Duration timeout(ClusterLock lock) {
            return DurationStyle.detectAndParse(Annotated.resolve(beans, lock.timeout()));
        }

        /** Returns the lock request for a method call. */
        LockRequest of(Method method, Class<?> type, Object target, @Nullable Object[] arguments) {
            ClusterLock lock =
                    Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, ClusterLock.class));
            String description = type.getSimpleName() + "." + method.getName();
            String name = name(lock, method);
            String key = lock.key().isEmpty() ? name : name + ":" + key(lock, method, type, target, arguments);
            return new LockRequest(description, keyMapping.pathOf(root, key), timeout(lock));
        }

        private String key(
                ClusterLock lock, Method method, Class<?> type, Object target, @Nullable Object[] arguments) {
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
                        "the key " + lock.key() + " of @ClusterLock on " + method + " is invalid: " + e.getMessage()
                                + ". " + KeyCheck.ADVICE,
                        e);
            }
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
