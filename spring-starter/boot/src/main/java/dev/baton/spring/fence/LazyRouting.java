package dev.baton.spring.fence;

import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.transaction.Transactions;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.util.ClassUtils;

/** Finds out, without connecting, whether the fence table may take a transaction's connection too early. */
final class LazyRouting {
    /** The classes of pools, drivers and tracing libraries, and Spring's own, apart from its adapters. */
    private static final Pattern NO_ROUTER = Pattern.compile("(com.zaxxer|org.apache.(commons|tomcat)|com.alibaba.druid"
            + "|com.mchange|io.agroal|oracle|org.postgresql|com.mysql|org.mariadb|org.h2|org.hsqldb|org.sqlite"
            + "|net.ttddyy|com.p6spy|io.opentelemetry|jdk|com.sun|org.springframework)\\.(?!.*Adapter$).*");

    private LazyRouting() {}

    /**
     * Returns what may be a router, if a manager asks it only at the first statement of a transaction. An unknown class
     * counts as one, because a connection that is taken too early would lead to the wrong tenant.
     */
    static @Nullable DataSource routerOf(ManagedDataSource managed) {
        LazyConnectionDataSourceProxy lazy = unwrap(managed.source(), LazyConnectionDataSourceProxy.class);
        boolean delayed = delaysConnection(managed.manager());
        DataSource target = lazy != null ? lazy.getTargetDataSource() : delayed ? managed.source() : null;
        DataSource layer = target;
        while (layer != null) {
            if (!NO_ROUTER.matcher(ClassUtils.getUserClass(layer).getName()).matches()) {
                return layer;
            }
            layer = layer instanceof DelegatingDataSource wrapper ? wrapper.getTargetDataSource() : null;
        }
        // Behind other wrappers, only a base class shows a router. Pools do not extend it.
        DataSource found = unwrap(target, AbstractDataSource.class);
        return found instanceof AbstractDriverBasedDataSource ? null : found;
    }

    private static <T> @Nullable T unwrap(@Nullable DataSource source, Class<T> type) {
        try {
            return source != null && source.isWrapperFor(type) ? source.unwrap(type) : null;
        } catch (SQLException | RuntimeException e) {
            return null; // a router asks its current target, and may have none
        }
    }

    private static boolean delaysConnection(TransactionManager manager) {
        return Transactions.hasJpa()
                && manager instanceof ResourceTransactionManager single
                && single.getResourceFactory() instanceof EntityManagerFactory factory
                && Boolean.parseBoolean(String.valueOf(
                        factory.getProperties().get("hibernate.connection.provider_disables_autocommit")));
    }
}
