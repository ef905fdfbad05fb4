package dev.baton.spring.autoconfigure;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;

/** Registers native image hints for reflective access that Spring cannot derive from beans and annotations. */
final class BatonRuntimeHints implements RuntimeHintsRegistrar {
    /** The optional classes whose presence the starter checks at run time. */
    private static final List<String> OPTIONAL_CLASSES = List.of(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            "org.springframework.test.context.transaction.TestTransaction",
            "jakarta.persistence.EntityManager",
            "reactor.core.publisher.Flux",
            "kotlinx.coroutines.reactor.MonoKt");

    /** The transaction managers whose {@code getDataSource} method the fence and the outbox call by reflection. */
    private static final List<String> TRANSACTION_MANAGERS = List.of(
            "org.springframework.jdbc.datasource.DataSourceTransactionManager",
            "org.springframework.orm.jpa.JpaTransactionManager",
            "org.springframework.orm.jpa.hibernate.HibernateTransactionManager",
            "org.springframework.orm.hibernate5.HibernateTransactionManager");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        hints.resources().registerPattern(SpringBootVersionCheck.STARTER_FILE);
        OPTIONAL_CLASSES.forEach(name -> hints.reflection().registerTypeIfPresent(loader, name));
        hints.resources().registerPattern("dev/baton/bindings/jdbc/*.sql");
        TRANSACTION_MANAGERS.forEach(
                name -> hints.reflection().registerTypeIfPresent(loader, name, MemberCategory.INVOKE_PUBLIC_METHODS));
        // The fence wraps data sources, connections and statements.
        for (String name : List.of(
                "Connection", "Statement", "PreparedStatement", "CallableStatement", "ResultSet", "DatabaseMetaData")) {
            hints.proxies().registerJdkProxy(TypeReference.of("java.sql." + name));
        }
        hints.proxies()
                .registerJdkProxy(Stream.of(
                                "javax.sql.DataSource",
                                "dev.baton.spring.fence.DataSourceProxies$Fenced",
                                "org.springframework.aop.SpringProxy",
                                "org.springframework.aop.framework.Advised",
                                "org.springframework.core.DecoratingProxy")
                        .map(TypeReference::of)
                        .toArray(TypeReference[]::new));
        // It asks PostgreSQL's driver for the state of a transaction, and whether Pgpool-II is in use.
        hints.reflection()
                .registerTypeIfPresent(loader, "org.postgresql.jdbc.PgConnection", MemberCategory.INVOKE_PUBLIC_METHODS)
                .registerTypeIfPresent(loader, "org.postgresql.jdbc.PgStatement", MemberCategory.INVOKE_PUBLIC_METHODS);
        // Queues look up the JSON mapper by the name of its type.
        List.of(
                        "tools.jackson.databind.json.JsonMapper",
                        "tools.jackson.databind.ObjectMapper",
                        "com.fasterxml.jackson.databind.ObjectMapper")
                .forEach(name -> hints.reflection().registerTypeIfPresent(loader, name));
        // Key expressions of @ClusterLock read these properties through #root.
        hints.reflection()
                .registerTypeIfPresent(
                        loader,
                        "dev.baton.spring.lock.ClusterLockInterceptor$Root",
                        MemberCategory.INVOKE_PUBLIC_METHODS);
        // The config import binds these before any bean exists, even if they are not registered as beans.
        BindableRuntimeHintsRegistrar.forTypes(
                        BatonProperties.class,
                        SslProperties.class,
                        ClassUtils.resolveClassName("dev.baton.spring.fence.BatonFenceProperties", loader),
                        ClassUtils.resolveClassName("dev.baton.spring.config.BatonConfigProperties", loader))
                .registerHints(hints);
    }
}
