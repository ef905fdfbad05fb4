package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestEnsemble;
import io.netty.util.Version;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/** Runs an ensemble in an application that keeps the Netty of Spring Boot 3.5. */
@BatonTest(members = 3)
@SpringBootTest
class ShadedTestKitTest {
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(BatonAutoConfiguration.class)
    static class Application {}

    @Test
    void theClassPathHasOnlyNetty41() {
        assertThat(Version.identify().values())
                .isNotEmpty()
                .allSatisfy(netty -> assertThat(netty.artifactVersion()).startsWith("4.1."));
    }

    /**
     * Checks the classes themselves, since Netty's version files do not reveal classes that were bundled without
     * relocation.
     */
    @Test
    void theNettyOfTheServerIsRelocated() {
        assertThat(getClass().getResource("/io/netty/channel/IoHandler.class"))
                .as("a class that is new in Netty 4.2")
                .isNull();
    }

    @Test
    void theApplicationSurvivesAFault(@Autowired BatonClient client, TestEnsemble servers) throws InterruptedException {
        client.create("/orders", null);
        servers.leader().kill();
        servers.awaitServing();
        assertThat(client.exists("/orders")).isPresent();
    }
}
