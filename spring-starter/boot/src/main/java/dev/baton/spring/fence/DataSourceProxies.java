package dev.baton.spring.fence;

import dev.baton.client.internal.SafeLogger;
import dev.baton.data.InternalApi;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.RawTargetAccess;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.InfrastructureProxy;
import org.springframework.core.NativeDetector;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;

/**
 * Gives each data source bean a proxy that wraps its connections for the default fence. The proxy has the bean's class
 * where it can, so that casts and injection by that class work. It comes before the proxies of other post-processors.
 */
final class DataSourceProxies implements SmartInstantiationAwareBeanPostProcessor, PriorityOrdered {
    private static final SafeLogger LOG = SafeLogger.of(DataSourceProxies.class);

    private final ConfigurableBeanFactory beans;

    /** Null if another fence, or none, is chosen. */
    private final @Nullable DefaultFences fences;

    /** The beans that got their proxy early, because they are part of a circular reference. */
    private final Set<String> early = ConcurrentHashMap.newKeySet();

    /** Spring binds a transaction to the wrapped object, so code that has the bare data source takes part in it. */
    @InternalApi
    public interface Fenced extends InfrastructureProxy, RawTargetAccess {
        @Override
        Object getWrappedObject();

        /** Returns the key of its {@link FencedSource}. */
        String getFencedName();
    }

    DataSourceProxies(ConfigurableBeanFactory beans, @Nullable DefaultFences fences) {
        this.beans = beans;
        this.fences = fences;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** Lets an AOT build generate the subclass. */
    @Override
    public Class<?> determineBeanType(Class<?> type, String name) {
        if (!DataSource.class.isAssignableFrom(type) || !allowsSubclass(type)) {
            return type;
        }
        ProxyFactory proxy = factoryOf(type, /* subclass= */ true);
        proxy.setTargetClass(type);
        return proxy.getProxyClass(type.getClassLoader());
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        if (bean instanceof DataSource) {
            early.add(name);
        }
        return wrapBean(bean, name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSource && early.remove(name) ? bean : wrapBean(bean, name);
    }

    private Object wrapBean(Object bean, String name) {
        if (fences == null || !(bean instanceof DataSource source) || !needsProxy(source)) {
            return bean;
        }
        // Its connections are handles on a transaction that began earlier, and managers go past it.
        if (bean instanceof TransactionAwareDataSourceProxy aware
                && aware.getTargetDataSource() instanceof DataSource target) {
            aware.setTargetDataSource(needsProxy(target) ? wrap(target, fences.source(name), true) : target);
            return bean;
        }
        return wrap(source, fences.source(name), isDeclaredAsInterface(name));
    }

    /** The target of a scoped proxy is a bean of its own. */
    static boolean needsProxy(DataSource source) {
        return !(source instanceof Fenced || source instanceof ScopedObject);
    }

    private boolean isDeclaredAsInterface(String name) {
        if (!(beans.containsLocalBean(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
            return true;
        }
        Method method = definition.getResolvedFactoryMethod();
        Class<?> declared =
                method != null ? method.getReturnType() : definition.hasBeanClass() ? definition.getBeanClass() : null;
        return declared == null || declared.isInterface() || FactoryBean.class.isAssignableFrom(declared);
    }

    /**
     * Returns a proxy, or the data source itself if a proxy would break its users.
     *
     * @param orInterfaces whether a proxy of its interfaces will do if its class allows no subclass
     */
    static DataSource wrap(DataSource target, FencedSource source, boolean orInterfaces) {
        if (allowsSubclass(ClassUtils.getUserClass(target))) {
            try {
                return proxyOf(target, source, /* subclass= */ true);
            } catch (AopConfigException | UnsupportedOperationException e) {
                // Its constructors are private, or a native image lacks the subclass.
                LOG.debug("cannot create a subclass of the data source {}", source.name, e);
            }
        }
        if (orInterfaces) {
            return proxyOf(target, source, /* subclass= */ false);
        }
        LOG.info(
                "only the transactions of a JDBC transaction manager can be fenced on the data source {}, because Baton"
                        + " cannot extend its class. To fence all its writes, declare the bean with the type DataSource",
                source.name);
        return target;
    }

    /** A final method would run on the proxy, whose fields are empty. */
    private static boolean allowsSubclass(Class<?> type) {
        return !type.isInterface()
                && !type.isSealed()
                && !Modifier.isFinal(type.getModifiers())
                && Stream.of(type.getMethods())
                        .noneMatch(method -> Modifier.isFinal(method.getModifiers())
                                && !Modifier.isStatic(method.getModifiers())
                                && method.getDeclaringClass() != Object.class);
    }

    private static ProxyFactory factoryOf(Class<?> type, boolean subclass) {
        ProxyFactory proxy = new ProxyFactory();
        proxy.setProxyTargetClass(subclass);
        if (!subclass) {
            proxy.setInterfaces(
                    NativeDetector.inNativeImage()
                            ? new Class<?>[] {DataSource.class}
                            : ConnectionProxies.interfacesOf(type));
        }
        proxy.addInterface(Fenced.class);
        return proxy;
    }

    private static DataSource proxyOf(DataSource target, FencedSource source, boolean subclass) {
        ProxyFactory proxy = factoryOf(target.getClass(), subclass);
        proxy.setTarget(target);
        proxy.addAdvice((MethodInterceptor) call -> intercept(call, target, source));
        return (DataSource) proxy.getProxy();
    }

    private static @Nullable Object intercept(MethodInvocation call, DataSource target, FencedSource source)
            throws Throwable {
        Method method = call.getMethod();
        if (method.getDeclaringClass() == Fenced.class || method.getDeclaringClass() == InfrastructureProxy.class) {
            return method.getName().equals("getFencedName") ? source.name : target;
        }
        @Nullable Object[] arguments = call.getArguments();
        if (arguments.length > 0 && arguments[0] == Fenced.class) {
            return method.getName().equals("unwrap") ? ((ProxyMethodInvocation) call).getProxy() : true;
        }
        // Methods such as evictConnection and shouldClose recognize only their own connections.
        if (arguments.length > 0
                && arguments[0] instanceof Connection given
                && ConnectionFence.find(given) instanceof ConnectionFence fence) {
            arguments[0] = fence.connection;
        }
        Object result = call.proceed();
        return result instanceof Connection connection && source.fences.isActing(source)
                ? ConnectionProxies.around(connection, method.getReturnType(), source)
                : result;
    }
}
