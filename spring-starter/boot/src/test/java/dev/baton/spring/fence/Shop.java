package dev.baton.spring.fence;

import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.LockLostException;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** An application that sells items under a lock. */
@Configuration(proxyBeanMethods = false)
@EnableTransactionManagement(proxyTargetClass = true)
@ImportAutoConfiguration({
    BatonAutoConfiguration.class,
    BatonLockAutoConfiguration.class,
    BatonFenceAutoConfiguration.class
})
class Shop {
    @Bean
    JdbcTransactionManager jdbc(DataSource source) {
        return new JdbcTransactionManager(source);
    }

    /** Stands in for a second connection pool on the same database. */
    @Bean
    JdbcTransactionManager audit(DataSource source) {
        return new JdbcTransactionManager(new DelegatingDataSource(source));
    }

    @Bean
    JpaTransactionManager jpa(EntityManagerFactory entities) {
        return new JpaTransactionManager(entities);
    }

    @Bean
    Stock stock(DataSource source, EntityManagerFactory entities) {
        return new Stock(new JdbcTemplate(source), SharedEntityManagerCreator.createSharedEntityManager(entities));
    }

    @Entity
    @Table(name = "stock")
    static class Item {
        @Id
        String name;

        int quantity;
    }

    static class Stock {
        private final JdbcTemplate database;
        private final EntityManager entities;

        Stock(JdbcTemplate database, EntityManager entities) {
            this.database = database;
            this.entities = entities;
        }

        @ClusterLock(name = "stock", timeout = "60s")
        @Transactional("jdbc")
        public void sellWithJdbc(Runnable afterRead) {
            int quantity = database.queryForObject("select quantity from stock", Integer.class);
            afterRead.run();
            database.update("update stock set quantity = ?", quantity - 1);
        }

        @ClusterLock(name = "stock", timeout = "60s")
        @Transactional("jpa")
        public void sellWithJpa(Runnable afterRead) {
            Item tea = entities.find(Item.class, "tea");
            afterRead.run();
            tea.quantity--; // Hibernate flushes this change during the commit
        }

        @Transactional("jpa")
        public void sellWithoutLock(Runnable afterRead) {
            Item tea = entities.find(Item.class, "tea");
            afterRead.run();
            tea.quantity--;
        }

        /** The pattern that the documentation shows for applications without the automatic fence. */
        @ClusterLock(name = "stock", timeout = "60s")
        @Transactional("jdbc")
        public void sellWithTokenColumn(Runnable afterRead) {
            long token = CurrentLease.fencingToken();
            if (database.update("update stock set token = ? where token <= ?", token, token) == 0) {
                throw new LockLostException(new ErrorContext("sell", null, 0), "the row has a newer token");
            }
            sellWithJdbc(afterRead);
        }

        @ClusterLock(name = "stock", timeout = "60s")
        public void locked(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "item", key = "#p0", timeout = "60s")
        public <T> T withItem(String item, Supplier<T> work) {
            return work.get();
        }
    }
}
