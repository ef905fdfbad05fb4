package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** An annotated bean without a proxy fails startup, unless a test has put it in place of the real one. */
@SpringJUnitConfig({
    BatonLockAutoConfiguration.class,
    MocksTest.Orders.class,
    MocksTest.Stock.class,
    MocksTest.Prices.class
})
class MocksTest {
    static class Orders {
        @ClusterLock(name = "orders")
        public void ship() {}
    }

    static class Stock {
        @ClusterLock(name = "stock")
        public int count() {
            return 0;
        }
    }

    static class Prices {
        @ClusterLock(name = "prices")
        public void change() {}
    }

    @MockitoBean
    Orders orders;

    @MockitoSpyBean
    Prices prices;

    @TestBean
    Stock stock;

    static Stock stock() {
        return new Stock() {
            @Override
            public int count() {
                return 7;
            }
        };
    }

    @Test
    void replacedBeansNeedNoProxy() {
        orders.ship();

        verify(orders).ship();
        assertThat(stock.count()).isEqualTo(7);
    }

    @Test
    void aRegisteredSingletonMustBeAMock() {
        with(mock(Orders.class)).run(context -> assertThat(context).hasNotFailed());
        with(new Orders()).run(context -> assertThat(context).getFailure().hasMessageContaining("has no proxy"));
    }

    private static ApplicationContextRunner with(Orders singleton) {
        return new ApplicationContextRunner()
                .withUserConfiguration(BatonLockAutoConfiguration.class)
                .withInitializer(context -> context.getBeanFactory().registerSingleton("orders", singleton));
    }
}
