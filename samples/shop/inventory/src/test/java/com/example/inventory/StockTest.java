package com.example.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.testing.BatonTest;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;

/** {@code @BatonTest} starts a server for the locks, and the application of {@code @SpringBootTest} uses it. */
@BatonTest
@SpringBootTest
class StockTest {
    @Autowired
    private Stock stock;

    @Autowired
    private JdbcClient database;

    @Test
    void noSaleIsLost() throws Exception {
        Callable<Void> sale = () -> {
            stock.take("tea", 1);
            return null;
        };
        ExecutorService callers = Executors.newFixedThreadPool(8);
        for (Future<Void> done : callers.invokeAll(Collections.nCopies(100, sale))) {
            done.get();
        }
        callers.shutdown();
        assertThat(quantityOf("tea")).isEqualTo(900);
    }

    @Test
    void theDatabaseRefusesAStaleWriter() {
        // Another instance has changed the coffee under a newer lock.
        database.sql("update stock set token = ? where item = 'coffee'")
                .param(Long.MAX_VALUE)
                .update();
        assertThatThrownBy(() -> stock.take("coffee", 1)).hasMessageContaining("newer lock");
        assertThat(quantityOf("coffee")).isEqualTo(1000);
    }

    private int quantityOf(String item) {
        return stock.items().stream()
                .filter(one -> one.item().equals(item))
                .findFirst()
                .orElseThrow()
                .quantity();
    }
}
