package dev.baton.spring.transaction;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.fence.BatonFenceAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.queue.BatonOutboxAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.testing.EmbeddedBaton;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** An application with one account, which it changes with JDBC or JPA in each kind of annotated method. */
@Configuration(proxyBeanMethods = false)
@EnableTransactionManagement(proxyTargetClass = true)
@ImportAutoConfiguration({
    BatonAutoConfiguration.class,
    BatonFenceAutoConfiguration.class,
    BatonLeaderAutoConfiguration.class,
    BatonLockAutoConfiguration.class,
    BatonOutboxAutoConfiguration.class,
    BatonQueueAutoConfiguration.class
})
class Bank {
    /** Starts an instance with a scope of its own. It uses JDBC if there is no entity manager factory. */
    static ConfigurableApplicationContext start(
            EmbeddedBaton server, DataSource source, EntityManagerFactory entities, String... properties) {
        return new SpringApplicationBuilder(Bank.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(properties)
                .properties(
                        "baton.connect-string=" + server.connectString(),
                        "baton.scope=" + UUID.randomUUID(),
                        "baton.fence.transaction-managers=transactions,reports",
                        "baton.startup=wait",
                        "baton.startup-timeout=60s",
                        "baton.election.first-result-timeout=60s")
                .initializers(
                        context -> context.getBeanFactory().registerSingleton("store", new Store(source, entities)))
                .run();
    }

    static void createAccount(DataSource source) {
        new JdbcTemplate(source).execute("create table account (id int primary key, balance int)");
        new JdbcTemplate(source).execute("insert into account values (1, 0)");
    }

    static EntityManagerFactory entityManagerFactory(DataSource source, Map<String, ?> properties) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(source);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
        factory.setJpaPropertyMap(properties);
        factory.afterPropertiesSet();
        return factory.getObject();
    }

    @Bean
    @Primary
    PlatformTransactionManager transactions(Store store) {
        return store.entities() == null
                ? new JdbcTransactionManager(store.source())
                : new JpaTransactionManager(store.entities());
    }

    @Bean
    JdbcTransactionManager reports() {
        return new JdbcTransactionManager(
                new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
    }

    @Bean
    BrokerTransactions broker() {
        return new BrokerTransactions();
    }

    /** Like the manager for JTA, it has synchronization, but binds no resource to the thread. */
    @Bean
    BrokerTransactions global() {
        BrokerTransactions manager = new BrokerTransactions();
        manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS);
        return manager;
    }

    /** Like the managers for Kafka, JMS and RabbitMQ, it has no synchronization, and suspends that of its caller. */
    @SuppressWarnings("serial")
    static final class BrokerTransactions extends AbstractPlatformTransactionManager {
        BrokerTransactions() {
            setTransactionSynchronization(SYNCHRONIZATION_NEVER);
        }

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @Bean
    Teller teller() {
        return new Teller();
    }

    @Bean
    Reporter reporter() {
        return new Reporter();
    }

    @Qualifier("reports")
    static class Reporter {
        @ClusterLock(name = "report")
        @Transactional
        public void report() {}
    }

    @Entity
    @Cacheable
    @Table(name = "account")
    static class Account {
        @Id
        int id;

        int balance;
    }

    record Store(DataSource source, EntityManagerFactory entities) {
        void deposit() {
            if (entities == null) {
                JdbcTemplate sql = new JdbcTemplate(source);
                sql.update("update account set balance = ?", balance(sql) + 1);
            } else {
                account().balance++;
            }
        }

        Account account() {
            return SharedEntityManagerCreator.createSharedEntityManager(entities)
                    .find(Account.class, 1);
        }

        /** Reads on a connection that the thread's transaction does not use. */
        int committedBalance() {
            return balance(new JdbcTemplate(new DelegatingDataSource(source)));
        }

        private static int balance(JdbcTemplate sql) {
            return sql.queryForObject("select balance from account", int.class);
        }
    }

    static class Teller {
        @ClusterLock(name = "account", timeout = "60s")
        @Transactional
        public void locked(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "account", timeout = "60s")
        @Transactional(readOnly = true)
        public void lockedReadOnly(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "account", timeout = "60s")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void lockedInNewTransaction(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "account", timeout = "60s")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void lockedAndSuspending(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "account", timeout = "60s")
        @Transactional("reports")
        public void lockedInReports(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "account", timeout = "60s")
        @Transactional(transactionManager = "broker", propagation = Propagation.REQUIRES_NEW)
        public void lockedInBroker(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "account", timeout = "60s")
        public void lockedWithoutTransaction(Runnable work) {
            work.run();
        }

        @LeaderOnly("bank")
        @Transactional
        public void asLeader(Runnable work) {
            work.run();
        }

        @LeaderOnly("bank")
        public void asLeaderWithoutTransaction(Runnable work) {
            work.run();
        }
    }
}
