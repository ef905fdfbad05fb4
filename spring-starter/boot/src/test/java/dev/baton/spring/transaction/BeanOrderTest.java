package dev.baton.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.fence.BatonFenceAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.queue.BatonOutboxAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks that transactions are guarded whenever, and by whomever, their manager is created. */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
class BeanOrderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String WARNING = "lacks Baton's listener";

    private static TestServer server;

    private final DataSource source = newDatabase();
    private final JdbcTemplate sql = new JdbcTemplate(source);
    private final JdbcTransactionManager manager = new JdbcTransactionManager(source);
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class,
                    BatonFenceAutoConfiguration.class,
                    BatonLockAutoConfiguration.class,
                    BatonOutboxAutoConfiguration.class,
                    BatonQueueAutoConfiguration.class))
            .withUserConfiguration(Service.class)
            .withPropertyValues("baton.connect-string=" + server.connectString());

    @BeforeAll
    static void start(@TempDir Path dir) {
        server = TestServer.start(dir);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static DataSource newDatabase() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    @EnableTransactionManagement
    static class Service {
        @ClusterLock(name = "account", timeout = "60s")
        @Transactional
        public void locked(Runnable work) {
            work.run();
        }
    }

    record Configurer(TransactionManager annotationDrivenTransactionManager)
            implements TransactionManagementConfigurer {}

    static class ReplacesListeners implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof JdbcTransactionManager manager) {
                manager.setTransactionExecutionListeners(List.of());
            }
            return bean;
        }
    }

    private ApplicationContextRunner with(String origin) {
        ApplicationContextRunner withBean = runner.withBean("main", JdbcTransactionManager.class, () -> manager);
        return switch (origin) {
            case "configurer" -> withBean.withBean(Configurer.class);
            case "configurer without a bean" ->
                runner.withBean("unused", JdbcTransactionManager.class, () -> new JdbcTransactionManager(source))
                        .withBean(Configurer.class, () -> new Configurer(manager));
            case "factory post-processor" ->
                withBean.withInitializer(
                        context -> context.addBeanFactoryPostProcessor(beans -> beans.getBean("main")));
            case "singleton" ->
                runner.withInitializer(context -> context.getBeanFactory().registerSingleton("main", manager));
            case "replaced listeners" -> withBean.withBean(ReplacesListeners.class);
            default -> throw new IllegalArgumentException(origin);
        };
    }

    @ParameterizedTest
    @CsvSource({
        "configurer, false",
        "configurer without a bean, false",
        "factory post-processor, true",
        "singleton, true",
        "replaced listeners, true"
    })
    void theGuardTheFenceAndTheOutboxWork(String origin, boolean warns, CapturedOutput output) {
        sql.execute("create table deposits (amount int)");
        with(origin).run(context -> {
            long session = await().atMost(PATIENCE).until(context.getBean(BatonClient.class)::sessionId, id -> id != 0);
            assertThatExceptionOfType(LockLostException.class)
                    .isThrownBy(() -> context.getBean(Service.class).locked(() -> {
                        sql.update("insert into deposits values (1)");
                        FencedLease lease = CurrentLease.get();
                        server.expireSession(session);
                        await().atMost(PATIENCE).until(() -> !lease.isHeld());
                    }));
            assertThat(sql.queryForList("select * from deposits")).isEmpty();
        });
        assertThat(output.getAll().contains(WARNING)).isEqualTo(warns);

        manager.setTransactionExecutionListeners(List.of()); // as new
        with(origin)
                .withPropertyValues("baton.fence.enabled=true", "baton.outbox.enabled=true")
                .run(context -> context.getBean(Service.class).locked(() -> {
                    context.getBean(QueueTemplate.class).putAfterCommit("receipts", "paid");
                    assertThat(sql.queryForList("select * from baton_outbox")).hasSize(1);
                    assertThat(sql.queryForList("select * from baton_fence")).hasSize(1);
                }));
    }

    @Test
    void aLockedMethodJoinsTheConfigurersManagerAndNotThePrimaryOne() {
        runner.withBean("main", JdbcTransactionManager.class, () -> manager)
                .withBean(
                        "primary",
                        JdbcTransactionManager.class,
                        () -> new JdbcTransactionManager(newDatabase()),
                        bean -> bean.setPrimary(true))
                .withBean(Configurer.class, () -> new Configurer(manager))
                .run(context -> {
                    TransactionTemplate readOnly = new TransactionTemplate(manager);
                    readOnly.setReadOnly(true);
                    readOnly.executeWithoutResult(status -> assertThatIllegalStateException()
                            .isThrownBy(() -> context.getBean(Service.class).locked(() -> {}))
                            .withMessageContaining("would join a read-only transaction"));
                });
    }

    @Test
    void aLazyManagerStaysLazy(CapturedOutput output) {
        runner.withBean("lazy", JdbcTransactionManager.class, () -> manager, bean -> bean.setLazyInit(true))
                .run(context -> assertThat(context.getBeanFactory().containsSingleton("lazy"))
                        .isFalse());
        assertThat(output).doesNotContain(WARNING);
    }

    /** A test may verify that nothing has called its mock. Like a mock, this client has no fields, so any call fails. */
    @Test
    void aMockClientIsLeftAlone() {
        BatonClient mock = new SpringObjenesis().newInstance(BatonClient.class);
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(BatonLockAutoConfiguration.class))
                .withInitializer(context -> context.getBeanFactory().registerSingleton("mock", mock))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void theBeansOfAParentContextAreGuarded() {
        try (GenericApplicationContext parent = new GenericApplicationContext()) {
            parent.registerBean(JdbcTransactionManager.class, () -> manager);
            parent.registerBean(BatonClient.class, () -> BatonClient.connect(server.connectString()));
            parent.refresh();
            runner.withParent(parent)
                    .withPropertyValues("baton.fence.enabled=true")
                    .run(context -> context.getBean(Service.class).locked(() -> {
                        assertThat(sql.queryForList("select * from baton_fence"))
                                .hasSize(1);
                        assertThatIllegalStateException()
                                .isThrownBy(Mutex.on(context.getBean(BatonClient.class), "/mutex")::tryAcquire);
                    }));
        }
    }

    /** Spring AOT chooses the beans during the build, and ignores the properties that are set later. */
    @Test
    void theOutboxIsRefusedIfItIsEnabledAfterTheBeansWereChosen() {
        withLateSwitch("baton.outbox.enabled")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("baton.outbox.enabled")
                        .hasStackTraceContaining("AOT"));
    }

    @Test
    void theFenceCanBeChosenAfterTheBeans() {
        withLateSwitch("baton.fence.enabled")
                .run(context -> context.getBean(Service.class)
                        .locked(() -> assertThat(sql.queryForList("select * from baton_fence"))
                                .hasSize(1)));
    }

    private ApplicationContextRunner withLateSwitch(String property) {
        return runner.withBean(JdbcTransactionManager.class, () -> manager)
                .withSystemProperties(property + "=false", "spring.aot.enabled=false")
                .withInitializer(context -> context.addBeanFactoryPostProcessor(beans -> {
                    System.setProperty(property, "true");
                    System.setProperty("spring.aot.enabled", "true");
                }));
    }
}
