package dev.baton.spring.lock;

import dev.baton.recipes.LockLostException;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.ListenerLock;
import dev.baton.spring.intercept.ProxyCheck;
import dev.baton.spring.internal.AttributeCheck;
import dev.baton.spring.transaction.Fences;
import dev.baton.spring.transaction.ListenerCheck;
import dev.baton.spring.transaction.OpenInView;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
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
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.util.StringValueResolver;

/** Derives the locks of a call from its {@link ClusterLock} and its arguments. Thread-safe. */
final class ClusterLockInterceptor extends CachedExpressionEvaluator implements AttributeCheck, MethodInterceptor {
    private final ConfigurableBeanFactory beans;
    private final BatonLockProperties properties;
    private final LockedCalls locks;
    private final Map<Method, ClusterLock> annotations = new ConcurrentHashMap<>();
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
     * @throws BatonConfigurationException if a name, a timeout or a key is invalid, open-in-view is on by default, or the method is a listener whose lock would always be refused
     */
    void check(Class<?> type, Method method) {
        OpenInView.requireExplicit(beans);
        Fences.require(beans, method);
        ListenerCheck.check(beans, ClusterLock.class, type, method);
        ProxyCheck.checkWorkStaysInLock(type, method, ClusterLock.class);
        ClusterLock lock = annotationOf(method);
        name(lock, method);
        timeout(method, beans::resolveEmbeddedValue);
        if (!lock.key().isEmpty() && lock.keys().length > 0) {
            throw Annotated.refusal(
                    ClusterLock.class, method, "it has both key and keys", "Move the key into the list of keys.");
        }
        for (String key : expressionsOf(lock)) {
            try {
                checkVariables(getParser().parseRaw(key).getAST(), method);
            } catch (ParseException | IllegalArgumentException e) {
                throw Annotated.refusal(
                        ClusterLock.class,
                        method,
                        "the key " + key + " is not a valid expression: " + e.getMessage(),
                        "Refer to a parameter with #, for example #id.");
            }
        }
        int parameter = Annotated.parameterIndex(method, lock.key().strip().replaceFirst("^#", ""));
        if (parameter >= 0 && Collection.class.isAssignableFrom(method.getParameterTypes()[parameter])) {
            throw Annotated.refusal(
                    ClusterLock.class,
                    method,
                    "the key " + lock.key() + " is a collection",
                    LockKeys.COLLECTION_REMEDY);
        }
    }

    private static List<String> expressionsOf(ClusterLock lock) {
        return lock.key().isEmpty() ? List.of(lock.keys()) : List.of(lock.key());
    }

    /** Rejects unknown variables. SpEL evaluates them to null, which an operator such as {@code ?:} would hide. */
    private void checkVariables(SpelNode node, Method method) {
        if (node instanceof VariableReference) {
            String variable = node.toStringAST().substring(1);
            if (!variable.matches("root|this") && Annotated.parameterIndex(method, variable) < 0) {
                var parameters = getParameterNameDiscoverer().getParameterNames(method);
                throw new IllegalArgumentException(
                        parameters == null
                                ? "the parameter names are not available; compile with -parameters, or use #p0 for the"
                                        + " first parameter"
                                : "the method has no parameter " + variable + ", only " + Arrays.toString(parameters));
            }
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            checkVariables(node.getChild(i), method);
        }
    }

    private ClusterLock annotationOf(Method method) {
        return annotations.computeIfAbsent(
                method,
                absent ->
                        Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, ClusterLock.class)));
    }

    private String name(ClusterLock lock, Method method) {
        return names.computeIfAbsent(
                lock.name(), text -> Annotated.name(ClusterLock.class, method, () -> Annotated.resolve(beans, text)));
    }

    @Override
    public void checkAttributes(StringValueResolver resolver) {
        annotations.keySet().forEach(method -> timeout(method, resolver));
    }

    /** Returns null if the annotation sets no timeout. */
    private @Nullable Duration timeout(Method method, StringValueResolver resolver) {
        String text = annotationOf(method).timeout();
        try {
            String resolved = resolver.resolveStringValue(text);
            if (resolved == null || resolved.isEmpty()) {
                return null;
            }
            Duration timeout = DurationStyle.detectAndParse(resolved);
            if (timeout.isNegative()) {
                throw new IllegalArgumentException("it must not be negative");
            }
            return timeout;
        } catch (IllegalArgumentException e) {
            throw Annotated.refusal(
                    ClusterLock.class,
                    method,
                    "the timeout " + text + " is invalid: " + e.getMessage(),
                    "Use a duration such as 10s or 500ms, or 0s for a call that does not wait.");
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        GuardedCall call = GuardedCall.of(invocation);
        ClusterLock lock = annotationOf(call.method());
        Object target = Objects.requireNonNull(invocation.getThis());
        String name = name(lock, call.method());
        List<String> paths = new ArrayList<>();
        if (expressionsOf(lock).isEmpty()) {
            paths.add(properties.pathOf(name));
        } else {
            keysOf(lock, call, target).forEach(key -> paths.add(properties.pathOf(name + ":" + key)));
        }
        Duration timeout = timeout(call.method(), beans::resolveEmbeddedValue);
        ListenerLock.Delivery delivery = ListenerLock.deliveryOf(call);
        if (delivery == null) {
            return locks.invoke(call, paths, timeout, properties.layout());
        }
        Duration limit = delivery.limit(Objects.requireNonNullElse(timeout, DefaultTimeout.WITH_CALLER));
        try {
            return locks.invoke(delivery.track(call), paths, limit, properties.layout());
        } catch (LockNotAcquiredException | LockLostException e) { // one lock can be lost during the wait for the next
            delivery.lockFailed(e);
            throw e;
        }
    }

    private List<String> keysOf(ClusterLock lock, GuardedCall call, Object target) {
        Method method = call.method();
        MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(
                new Root(method, call.type(), target, call.arguments()),
                method,
                call.arguments(),
                getParameterNameDiscoverer());
        context.setBeanResolver(new BeanFactoryResolver((BeanFactory) beans));
        OperandCheck.addTo(context);
        List<String> keys = new ArrayList<>();
        for (String expression : expressionsOf(lock)) {
            try {
                var parsed = (SpelExpression)
                        getExpression(expressions, new AnnotatedElementKey(method, call.type()), expression);
                Object value = parsed.getValue(context);
                keys.addAll(
                        lock.key().isEmpty()
                                ? LockKeys.textsOf(value)
                                : List.of(LockKeys.textOf(value, parsed.getAST())));
            } catch (IllegalArgumentException | EvaluationException e) {
                throw new IllegalArgumentException(
                        "the key " + expression + " of @ClusterLock on " + call.describe() + " is invalid: "
                                + e.getMessage(),
                        e);
            }
        }
        return keys;
    }

    @Override
    protected Expression parseExpression(String expression) {
        return super.parseExpression(OperandCheck.insertInto(getParser().parseRaw(expression)));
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
