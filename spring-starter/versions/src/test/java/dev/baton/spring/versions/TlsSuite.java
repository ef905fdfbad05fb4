package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.TlsFront;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;

/** Provides a server behind a port that accepts only TLS. */
public abstract class TlsSuite {
    protected static final String VERSION = "spring-boot.version";
    protected static final String BOOT_3_4 = "3\\.4\\..*";

    protected TestServer server;
    protected TlsFront front;

    @BeforeEach
    protected void start(@TempDir Path dir) throws Exception {
        server = TestServer.start(Files.createDirectory(dir.resolve("data")));
        front = TlsFront.start(dir.resolve("front.p12"), "ip:127.0.0.1", server.clientPort());
    }

    @AfterEach
    protected void stop() throws Exception {
        front.close();
        server.close();
    }

    /** Returns the properties that enable TLS and trust the server. */
    protected String[] sslProperties() {
        return new String[] {
            "baton.ssl.bundle=servers",
            "spring.ssl.bundle.jks.servers.truststore.password=" + TlsFront.PASSWORD,
            "spring.ssl.bundle.jks.servers.truststore.location=file:" + front.keyStore()
        };
    }

    protected static void assertConnects(ApplicationContext context) {
        assertThat(context.getBean(BatonClient.class).exists("/")).isPresent();
    }
}
