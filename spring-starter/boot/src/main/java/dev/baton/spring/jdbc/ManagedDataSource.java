package dev.baton.spring.jdbc;

import java.lang.reflect.Method;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.util.ReflectionUtils;

/** A JDBC or JPA transaction manager, without any proxy around it, and its data source. */
public record ManagedDataSource(AbstractPlatformTransactionManager manager, DataSource source) {
    /** Returns null if the bean is not a transaction manager with a data source. */
    public static @Nullable ManagedDataSource of(Object bean) {
        Object target = bean instanceof TransactionManager ? AopProxyUtils.getSingletonTarget(bean) : null;
        if (target != null) {
            return of(target);
        }
        if (!(bean instanceof AbstractPlatformTransactionManager manager)) {
            return null;
        }
        // The JDBC, JPA and Hibernate transaction managers all have this method, but no common supertype declares it.
        Method getter = ReflectionUtils.findMethod(manager.getClass(), "getDataSource");
        if (getter == null) {
            return null;
        }
        ReflectionUtils.makeAccessible(getter); // the manager's class may not be public
        return ReflectionUtils.invokeMethod(getter, manager) instanceof DataSource source
                ? new ManagedDataSource(manager, source)
                : null;
    }
}
