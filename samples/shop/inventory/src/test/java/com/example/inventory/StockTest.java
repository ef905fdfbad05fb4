package com.example.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestEnsemble;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.http.HttpStatus;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

/** {@code @BatonTest} starts a server for the locks, and the application of {@code @SpringBootTest} uses it. */
@BatonTest
@SpringBootTest
class StockTest {
    /** Runs once, while the next sale picks its item. */
    private static final AtomicReference<Runnable> WHILE_PICKING = new AtomicReference<>(() -> {});

    @Autowired
    private Stock stock;

    @Autowired
    private BatonClient client;

    @TestConfiguration
    static class Picking {
        @Bean
        @Primary
        InventoryProperties interruptedPicking() {
            return new InventoryProperties() {
                @Override
                public Duration getPickingTime() {
                    WHILE_PICKING.getAndSet(() -> {}).run();
                    return Duration.ZERO;
                }
            };
        }
    }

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

    @ParameterizedTest
    @ValueSource(strings = {"0", "-500", "-2147483648", "2147483648", " ", "many"})
    void anInvalidQuantityIsRejected(String quantity, @Autowired WebApplicationContext application) {
        int before = quantityOf("tea");
        assertThat(MockMvcTester.from(application).post().uri("/stock/tea/take").param("quantity", quantity))
                .hasStatus(HttpStatus.BAD_REQUEST);
        assertThat(quantityOf("tea")).isEqualTo(before);
    }

    @Test
    void aClosedOrderIsRestockedOnce(@Autowired QueueTemplate queues) throws InterruptedException {
        int before = quantityOf("tea");
        stock.take("tea", 5);
        Stock.ClosedOrder order = new Stock.ClosedOrder("1", "tea", 5);
        queues.put("restocks", order);
        queues.put("restocks", order);
        queues.deliverDue();
        assertThat(quantityOf("tea")).isEqualTo(before);
        assertThat(queues.queue("restocks").deadLetters()).isEmpty();
    }

    @Test
    void aNegativeRestockIsRejected() {
        assertThatThrownBy(() -> stock.restock(new Stock.ClosedOrder("2", "tea", -500)))
                .isInstanceOf(Stock.RefusedException.class);
    }

    @Test
    void aFormerHolderCannotWrite(TestEnsemble servers) {
        WHILE_PICKING.set(() -> {
            FencedLease lock = CurrentLease.get();
            servers.expireSession(client);
            await().until(() -> !lock.isHeld());
            CompletableFuture.runAsync(this::sellAsTheNextHolder).join();
        });
        assertThatThrownBy(() -> stock.take("coffee", 7)).isInstanceOf(LockLostException.class);
        assertThat(quantityOf("coffee")).isEqualTo(999);
    }

    private void sellAsTheNextHolder() {
        try {
            stock.take("coffee", 1);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private int quantityOf(String item) {
        return stock.items().stream()
                .filter(one -> one.item().equals(item))
                .findFirst()
                .orElseThrow()
                .quantity();
    }
}
