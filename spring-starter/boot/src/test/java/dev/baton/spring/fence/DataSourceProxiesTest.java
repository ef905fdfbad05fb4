package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.management.ObjectName;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.metadata.CompositeDataSourcePoolMetadataProvider;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks that the proxies do not disturb an application, which here has no lock. */
class DataSourceProxiesTest {
    private static final String URL = "jdbc:h2:mem:proxies";

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(BatonFenceAutoConfiguration.class));
    private final ApplicationContextRunner withBootsPool = application
            .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
            .withPropertyValues("spring.datasource.url=" + URL, "spring.datasource.hikari.maximum-pool-size=3");

    private static boolean isWrapped(DataSource source) throws SQLException {
        try (Connection connection = source.getConnection()) {
            return ConnectionFence.find(connection) != null;
        }
    }

    @Test
    void bootsPoolKeepsItsClassItsSettingsAndItsMBeans() {
        withBootsPool
                .withPropertyValues(
                        "spring.datasource.hikari.register-mbeans=true", "spring.datasource.hikari.pool-name=proxied")
                .run(context -> {
                    HikariDataSource pool = context.getBean(HikariDataSource.class);
                    assertThat(isWrapped(pool)).isTrue();
                    assertThat(pool.getMaximumPoolSize()).isEqualTo(3);
                    assertThat(ManagementFactory.getPlatformMBeanServer()
                                    .isRegistered(new ObjectName("com.zaxxer.hikari:type=Pool (proxied)")))
                            .isTrue();
                    assertThat(AopProxyUtils.getSingletonTarget(pool)).hasFieldOrPropertyWithValue("sealed", true);

                    pool.evictConnection(pool.getConnection());
                    assertThat(pool.getHikariPoolMXBean().getActiveConnections())
                            .isZero();
                });
    }

    @Test
    void bootsMetricsAndHealthSeeThePool() {
        for (String fetch : List.of("eager", "lazy")) {
            withBootsPool
                    .withPropertyValues("spring.datasource.connection-fetch=" + fetch)
                    .run(context -> {
                        DataSource source = context.getBean(DataSource.class);
                        var providers = new CompositeDataSourcePoolMetadataProvider(
                                context.getBeansOfType(DataSourcePoolMetadataProvider.class)
                                        .values());
                        Integer active = new JdbcTemplate(source)
                                .execute((Statement open) -> providers
                                        .getDataSourcePoolMetadata(source)
                                        .getActive());
                        assertThat(active).isOne();
                        assertThat(isWrapped(source)).isTrue();
                    });
        }
    }

    @Test
    void anotherChoiceOfFenceInstallsNoProxy() {
        withBootsPool
                .withPropertyValues("baton.fence.enabled=false")
                .run(context ->
                        assertThat(context.getBean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class));
    }

    static class Refreshed {
        @Bean
        @RefreshScope
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(URL);
            return pool;
        }
    }

    @Test
    void aRefreshedPoolIsWrappedAgain() {
        application
                .withConfiguration(AutoConfigurations.of(
                        RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class))
                .withUserConfiguration(Refreshed.class)
                .run(context -> {
                    HikariDataSource pool = context.getBean("pool", HikariDataSource.class);
                    assertThat(isWrapped(pool)).isTrue();
                    String before = pool.getPoolName();
                    context.getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
                            .refreshAll();
                    assertThat(isWrapped(pool)).isTrue();
                    assertThat(pool.getPoolName()).isNotEqualTo(before);
                });
    }

    static class WithFinalMethod extends DriverManagerDataSource {
        private final List<String> tenants = List.of("one");

        WithFinalMethod() {
            super(URL);
        }

        public final List<String> tenants() {
            return tenants;
        }
    }

    static class Declared {
        @Bean
        JdbcDataSource finalClass() {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL(URL);
            return source;
        }

        @Bean
        WithFinalMethod finalMethod() {
            return new WithFinalMethod();
        }

        @Bean
        DataSource asInterface() {
            return finalClass();
        }
    }

    @Test
    void aClassThatCannotBeExtendedIsWrappedOnlyIfItIsDeclaredAsAnInterface() {
        application.withUserConfiguration(Declared.class).run(context -> {
            assertThat(isWrapped(context.getBean("finalClass", JdbcDataSource.class)))
                    .isFalse();
            assertThat(context.getBean(WithFinalMethod.class).tenants()).containsExactly("one");
            assertThat(isWrapped(context.getBean("asInterface", DataSource.class)))
                    .isTrue();
            assertThat(context.getBean("asInterface")).isInstanceOf(javax.sql.XADataSource.class);
        });
    }

    @Test
    void codeWithTheBareDataSourceJoinsTheTransaction() {
        DataSource bare = new DriverManagerDataSource(URL);
        for (DataSource bean : List.of(bare, new TransactionAwareDataSourceProxy(bare))) {
            application.withBean(DataSource.class, () -> bean).run(context -> {
                DataSource proxy = context.getBean(DataSource.class);
                new TransactionTemplate(new JdbcTransactionManager(proxy))
                        .executeWithoutResult(
                                status -> assertThat(ConnectionFence.find(DataSourceUtils.getConnection(bare)))
                                        .isNotNull());
            });
        }
    }

    @Test
    void aSingleConnectionStaysOpen() {
        application
                .withBean(DataSource.class, () -> new SingleConnectionDataSource(URL, false))
                .run(context -> {
                    JdbcTemplate sql = new JdbcTemplate(context.getBean(DataSource.class));
                    sql.execute("select 1");
                    assertThat(sql.queryForObject("select 2", Integer.class)).isEqualTo(2);
                });
    }

    static class Router extends DriverManagerDataSource {
        @Autowired
        Tenants tenants;

        Router() {
            super(URL);
        }
    }

    static class Tenants {
        @Autowired
        DataSource source;
    }

    @Test
    void aDataSourceMayBePartOfACircularReference() {
        application
                .withAllowCircularReferences(true)
                .withBean(Router.class)
                .withBean(Tenants.class)
                .run(context -> assertThat(context.getBean(Tenants.class).source)
                        .isSameAs(context.getBean(Router.class))
                        .matches(DataSourceProxies.Fenced.class::isInstance));
    }

    @Test
    void withoutALeaseTheConnectionGetsTheSameCalls() {
        assertThat(callsIn(application)).isEqualTo(callsIn(new ApplicationContextRunner()));
    }

    private static List<String> callsIn(ApplicationContextRunner runner) {
        List<String> calls = new CopyOnWriteArrayList<>();
        DataSource recording = new DelegatingDataSource(new DriverManagerDataSource(URL)) {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
                    calls.add(call.getMethod().getName());
                    return call.proceed();
                });
                proxy.setTarget(super.getConnection());
                return (Connection) proxy.getProxy();
            }
        };
        runner.withBean(DataSource.class, () -> recording).run(DataSourceProxiesTest::useDatabase);
        return calls;
    }

    private static void useDatabase(ApplicationContext context) {
        DataSource source = context.getBean(DataSource.class);
        JdbcTemplate sql = new JdbcTemplate(source);
        sql.execute("call 1");
        new TransactionTemplate(new JdbcTransactionManager(source))
                .executeWithoutResult(status -> sql.execute("call 2"));
    }
}
