package dev.baton.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.spring.testcontainers.EnsembleContainer;
import dev.baton.testing.containers.BatonEnsemble;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;

/** The example of {@code docs/spring/testing.md} with containers, which the build compiles. */
@SpringBootTest
class OrdersInContainersTest {
    @ServiceConnection
    static final EnsembleContainer SERVERS = new EnsembleContainer(new BatonEnsemble());

    @Test
    void ordersSurviveTheLeader(@Autowired BatonClient client) {
        client.create("/orders", null);
        SERVERS.ensemble().leader().kill();
        SERVERS.ensemble().awaitServing();
        assertThat(client.exists("/orders")).isPresent();
    }
}
