package dev.baton.spring.queue;

import dev.baton.client.DataCodec;
import dev.baton.recipes.internal.starter.HandlerNotStartedException;
import dev.baton.recipes.internal.starter.TracedHandler;
import dev.baton.recipes.internal.starter.TransactionalHandler;
import dev.baton.recipes.queue.ItemHandler;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ListenerLock;
import dev.baton.spring.intercept.ProxyCheck;
import dev.baton.spring.internal.AttributeCheck;
import dev.baton.spring.transaction.TrackedTransaction;
import dev.baton.spring.transaction.Transactions;
import io.micrometer.observation.Observation;
import java.lang.annotation.Annotation;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.UndeclaredThrowableException;
import java.lang.reflect.WildcardType;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringValueResolver;

/** A {@link QueueListener} method. The constructor validates everything that can be checked before the first item. */
final class ListenerMethod implements ItemHandler<Object>, TracedHandler, TransactionalHandler {
    private static final Duration MAX_BACKOFF = Duration.ofHours(1);

    final String queue;
    final int concurrency;
    final WorkQueueOptions<Object> options;
    final DataCodec<Object> codec;

    private final ConfigurableListableBeanFactory beans;
    private final WorkQueues queues;
    private final Method method;
    private final QueueListener annotation;
    private final Object bean;
    private final Method invocable;
    private final ListenerLock lock;

    ListenerMethod(
            ConfigurableListableBeanFactory beans,
            WorkQueues queues,
            String beanName,
            Class<?> type,
            Method method,
            QueueListener annotation) {
        this.beans = beans;
        this.queues = queues;
        this.method = method;
        checkSignature(type);
        checkNoValueClass();
        if (!beans.isSingleton(beanName)
                || (beans.containsBean("scopedTarget." + beanName) && !isRefreshScoped(beanName))) {
            throw refusal("the bean " + beanName + " is not a singleton", "Move the method to a singleton bean.");
        }
        this.queue = Annotated.name(QueueListener.class, method, () -> Annotated.resolve(beans, annotation.value()));
        if (!path().matches("(/(?!\\.\\.?(/|$))[^/\\p{Cntrl}]+)+")) {
            throw refusal(queue + " is not a valid queue name", "Use a name such as orders, or a path.");
        }
        this.annotation = annotation;
        this.concurrency = concurrency(beans::resolveEmbeddedValue);
        this.options = options(beans::resolveEmbeddedValue);
        Type payload = payloadType(type);
        try {
            this.codec = queues.codecs.of(payload);
            queues.codecs.requireCreatable(ResolvableType.forType(payload));
        } catch (IllegalStateException e) {
            throw refusal("its payload cannot be decoded", Objects.requireNonNull(e.getMessage()));
        } catch (IllegalArgumentException e) {
            throw refusal(
                    "each payload would become a dead letter, because " + e.getMessage(),
                    "Make the class a record, or give it a constructor without parameters or one with @JsonCreator. With"
                            + " Lombok's @Builder, add @Jacksonized, and for Jackson 3 also lombok.jacksonized.jacksonVersion"
                            + " += 3 in lombok.config. For Kotlin, add Jackson's Kotlin module, and for an"
                            + " abstract type, @JsonTypeInfo.");
        }
        this.bean = beans.getBean(beanName);
        this.invocable = invocable(type);
        this.lock = new ListenerLock(method, type);
    }

    private String path() {
        try {
            return WorkQueues.pathOf(queue);
        } catch (IllegalArgumentException e) {
            throw refusal(
                    String.valueOf(e.getMessage()),
                    "Choose another name. To read dead letters, use QueueTemplate.queue(name).");
        }
    }

    /**
     * Returns whether a bean is refresh-scoped. Unlike a request-scoped or session-scoped bean, it can be called on any
     * thread.
     */
    private boolean isRefreshScoped(String beanName) {
        return "refresh"
                .equals(beans.getBeanDefinition("scopedTarget." + beanName).getScope());
    }

    private void checkSignature(Class<?> type) {
        if (Modifier.isStatic(method.getModifiers())) {
            throw refusal("the method is static", "Make it an instance method.");
        }
        Class<?> result = method.getReturnType();
        if (KotlinDetector.isSuspendingFunction(method)
                || !(result == void.class
                        || Future.class.isAssignableFrom(result)
                        || CompletionStage.class.isAssignableFrom(result))) {
            throw refusal(
                    "the item would be acknowledged regardless of the result",
                    "Return void, a Future or a CompletionStage. Use toFuture() for a Mono, and runBlocking in place of a"
                            + " suspend function.");
        }
        for (Class<? extends Annotation> other : List.of(Async.class, LeaderOnly.class)) {
            if (AnnotatedElementUtils.hasAnnotation(method, other)
                    || AnnotatedElementUtils.hasAnnotation(type, other)) {
                throw refusal(
                        "with @" + other.getSimpleName() + ", the item could be acknowledged without being processed",
                        "Remove @" + other.getSimpleName() + ". The concurrency attribute sets the number of threads.");
            }
        }
        if (Annotated.all(method, QueueListener.class).size() > 1) {
            throw refusal("the method has the annotation more than once", "Use one method for each queue.");
        }
    }

    private Type payloadType(Class<?> type) {
        Class<?>[] parameters = method.getParameterTypes();
        long items = Arrays.stream(parameters).filter(WorkItem.class::equals).count();
        if (parameters.length == 0 || items > 1 || parameters.length - items > 1) {
            throw refusal("its parameters are not supported", "Declare the payload, a WorkItem of it, or both.");
        }
        // Bridge methods and lambdas have no generic types, so Jackson would deserialize the payload as a map.
        Method declaration = type.isSynthetic()
                ? ClassUtils.getInterfaceMethodIfPossible(method, type)
                : BridgeMethodResolver.findBridgedMethod(method);
        ResolvableType payload = null;
        ResolvableType ofItem = ResolvableType.NONE;
        for (int i = 0; i < parameters.length; i++) {
            ResolvableType parameter =
                    ResolvableType.forType(resolve(declaration.getGenericParameterTypes()[i], type));
            if (parameters[i] == WorkItem.class) {
                ofItem = parameter.getType() instanceof Class ? ResolvableType.NONE : parameter.getGeneric(0);
            } else {
                payload = parameter;
            }
        }
        if (payload == null) {
            payload = ofItem;
        } else if (!ofItem.toClass().isAssignableFrom(ClassUtils.resolvePrimitiveIfNecessary(payload.toClass()))) {
            throw refusal("the WorkItem and the payload have different types", "Use the same type for both.");
        }
        if (payload.resolve() == null) {
            throw unknownPayload();
        }
        return payload.getType();
    }

    /**
     * Rejects a payload that is a Kotlin value class. Kotlin replaces such a parameter with its underlying value, and
     * appends a hash to the method's name.
     */
    private void checkNoValueClass() {
        if (KotlinDetector.isKotlinType(method.getDeclaringClass())
                && method.getName().matches(".+-[\\w-]{7}(\\$.+)?")
                && Arrays.stream(method.getParameterTypes())
                        .anyMatch(raw -> raw == String.class || raw == byte[].class)) {
            throw refusal(
                    "the payload is a Kotlin value class, whose content would be the undecoded JSON",
                    "Declare only a WorkItem of the value class, or use a data class.");
        }
    }

    /**
     * Replaces all type variables with the arguments that the bean's class gives them. Spring's GenericTypeResolver
     * leaves some in place, and Jackson would deserialize those as maps.
     */
    private Type resolve(Type declared, Class<?> type) {
        if (declared instanceof TypeVariable<?> variable) {
            if (variable.getGenericDeclaration() instanceof Class<?> owner
                    && ResolvableType.forClass(type).as(owner).getType() instanceof ParameterizedType supertype) {
                int index = List.of(owner.getTypeParameters()).indexOf(variable);
                return resolve(supertype.getActualTypeArguments()[index], type);
            }
            throw unknownPayload();
        }
        if (declared instanceof WildcardType wildcard && wildcard.getUpperBounds()[0] != Object.class) {
            return resolve(wildcard.getUpperBounds()[0], type);
        }
        if (declared instanceof GenericArrayType array) {
            Type component = resolve(array.getGenericComponentType(), type);
            return component instanceof Class<?> plain ? plain.arrayType() : (GenericArrayType) () -> component;
        }
        if (declared instanceof ParameterizedType generic) {
            ResolvableType[] arguments = Arrays.stream(generic.getActualTypeArguments())
                    .map(argument -> ResolvableType.forType(resolve(argument, type)))
                    .toArray(ResolvableType[]::new);
            return ResolvableType.forClassWithGenerics((Class<?>) generic.getRawType(), arguments)
                    .getType();
        }
        return declared;
    }

    private BatonConfigurationException unknownPayload() {
        return refusal(
                "the type of its payload cannot be determined",
                "Declare a concrete type, or a subclass that sets the type arguments.");
    }

    /** See {@link AttributeCheck}. */
    void checkAttributes(StringValueResolver resolver) {
        concurrency(resolver);
        options(resolver);
    }

    private int concurrency(StringValueResolver resolver) {
        int threads = attribute(resolver, "concurrency", annotation.concurrency(), Integer::parseInt);
        if (threads < 1) {
            throw refusal("concurrency is " + threads, "Set it to at least 1.");
        }
        return threads;
    }

    private WorkQueueOptions<Object> options(StringValueResolver resolver) {
        Duration backoff = attribute(resolver, "backoff", annotation.backoff(), DurationStyle::detectAndParse);
        Duration maxBackoff = attribute(
                resolver,
                "maxBackoff",
                annotation.maxBackoff(),
                text -> text.isEmpty()
                        ? (backoff.compareTo(MAX_BACKOFF) > 0 ? backoff : MAX_BACKOFF)
                        : DurationStyle.detectAndParse(text));
        int maxAttempts = attribute(resolver, "maxAttempts", annotation.maxAttempts(), Integer::parseInt);
        int maxDeadLetters = attribute(resolver, "maxDeadLetters", annotation.maxDeadLetters(), Integer::parseInt);
        try {
            return WorkQueueOptions.DEFAULT
                    .withMaxAttempts(maxAttempts)
                    .withBackoff(backoff, maxBackoff)
                    .withMaxDeadLetters(maxDeadLetters);
        } catch (IllegalArgumentException e) {
            throw refusal(String.valueOf(e.getMessage()), "Correct the value.");
        }
    }

    private <T> T attribute(StringValueResolver resolver, String name, String text, Function<String, T> parse) {
        try {
            return parse.apply(Objects.requireNonNullElse(resolver.resolveStringValue(text), "")
                    .strip());
        } catch (IllegalArgumentException e) {
            throw refusal(name + " = \"" + text + "\" is not valid: " + e.getMessage(), "Correct the value.");
        }
    }

    private Method invocable(Class<?> type) {
        // A method that the proxy cannot override would run on the proxy's uninitialized fields, without any advice.
        if (AopUtils.isCglibProxy(bean)) {
            ProxyCheck.checkOverridable(type, method, QueueListener.class);
        }
        try {
            Method found = AopUtils.selectInvocableMethod(method, bean.getClass());
            ReflectionUtils.makeAccessible(found);
            return found;
        } catch (IllegalStateException e) {
            throw refusal(
                    "the bean's proxy does not expose the method",
                    "Declare it in an interface of the bean, or set spring.aop.proxy-target-class=true.");
        }
    }

    BatonConfigurationException refusal(String wrong, String action) {
        return Annotated.refusal(QueueListener.class, method, wrong, action);
    }

    @Override
    public void handle(WorkItem<Object> item) throws Exception {
        handleInTrace(item, failure -> {});
    }

    /** Processes an item on a consumer thread. */
    @Override
    public void handleInTrace(Object work, Consumer<Throwable> onFailure) throws Exception {
        WorkItem<?> item = (WorkItem<?>) work;
        ListenerLock.Delivery delivery = lock.newDelivery();
        Observation observation = queues.observeHandler(queue, item).lowCardinalityKeyValue("started", "true");
        observation.observeChecked(() -> {
            invoke(item, delivery, onFailure);
            observation.lowCardinalityKeyValue("started", String.valueOf(delivery.refusal() == null));
        });
        RuntimeException refusal = delivery.refusal();
        if (refusal != null) {
            throw new HandlerNotStartedException(refusal); // outside the observation, which would count it as an error
        }
    }

    private void invoke(WorkItem<?> item, ListenerLock.Delivery delivery, Consumer<Throwable> onFailure)
            throws Exception {
        try {
            await(LeaseScope.call(item, delivery, () -> invocable.invoke(bean, arguments(item))));
        } catch (Throwable thrown) {
            if (delivery.refusal() != null) {
                return;
            }
            Throwable error = thrown instanceof InvocationTargetException || thrown instanceof ExecutionException
                    ? Objects.requireNonNullElse(thrown.getCause(), thrown)
                    : thrown;
            onFailure.accept(error);
            if (error instanceof Error fatal) {
                throw fatal;
            }
            throw error instanceof Exception exception ? exception : new UndeclaredThrowableException(error);
        }
    }

    @Override
    public @Nullable BooleanSupplier pendingCommit(Object item) {
        return Transactions.areAvailable()
                        && LeaseScope.leases(LeaseScope.current()).contains(item)
                ? TrackedTransaction.pendingCommit()
                : null;
    }

    private Object[] arguments(WorkItem<?> item) {
        List<?> values = item.values();
        if (values.size() > 1 && Arrays.stream(method.getParameterTypes()).noneMatch(WorkItem.class::equals)) {
            throw new IllegalStateException("the item has " + values.size() + " values from Curator's putMulti, and all"
                    + " but the first would be lost; declare a WorkItem parameter and call values()");
        }
        return Arrays.stream(method.getParameterTypes())
                .map(parameter -> parameter == WorkItem.class ? item : values.get(0))
                .toArray();
    }

    private static void await(@Nullable Object result) throws ExecutionException, InterruptedException {
        Future<?> future =
                result instanceof CompletionStage<?> stage ? stage.toCompletableFuture() : (Future<?>) result;
        if (future != null) {
            try {
                future.get();
            } catch (InterruptedException e) {
                future.cancel(true);
                throw e;
            }
        }
    }

    @Override
    public String toString() {
        return method.getDeclaringClass().getName() + "." + method.getName();
    }
}
