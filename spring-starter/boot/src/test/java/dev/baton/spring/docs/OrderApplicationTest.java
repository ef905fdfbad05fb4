package dev.baton.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.testing.BatonTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** Runs the example with Spring Boot in {@code docs/spring/testing.md}. */
@SpringBootTest
@BatonTest(scope = BatonTest.Scope.RUN)
class OrderApplicationTest {
    @Test
    void seesTheOrdersOfTheTest(@Autowired BatonClient ofApplication, BatonClient ofTest) {
        ofTest.create("/orders", null);
        ofApplication.sync("/");
        assertThat(ofApplication.exists("/orders")).isPresent();
    }
}
