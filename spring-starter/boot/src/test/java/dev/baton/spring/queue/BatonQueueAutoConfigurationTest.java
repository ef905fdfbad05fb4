package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Checks the threads of listeners. It also runs with each supported version of Spring Boot. */
@Timeout(120)
class BatonQueueAutoConfigurationTest {
    /** Blocks like a read from a channel, which the interrupting thread closes. */
    static final class BlockingRead extends AbstractInterruptibleChannel {
        final CompletableFuture<Thread> reader = new CompletableFuture<>();
        final CompletableFuture<Thread> interrupter = new CompletableFuture<>();

        void read() throws Exception {
            begin();
            try {
                reader.complete(Thread.currentThread());
                interrupter.join();
            } finally {
                end(false);
            }
        }

        @Override
        protected void implCloseChannel() {
            interrupter.complete(Thread.currentThread());
        }
    }

    static class Listener {
        final BlockingRead channel = new BlockingRead();

        @QueueListener("orders")
        public void ship(String order) throws Exception {
            channel.read();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "unrelated=true, false",
        "spring.threads.virtual.enabled=false, false",
        "spring.threads.virtual.enabled=true, true"
    })
    void thePropertyMakesHandlersVirtualButNotTheThreadThatInterruptsThem(
            String property, boolean virtual, @TempDir Path dir) {
        try (TestServer server = TestServer.start(dir)) {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(BatonAutoConfiguration.class, BatonQueueAutoConfiguration.class))
                    .withPropertyValues(
                            property,
                            "baton.connect-string=" + server.connectString(),
                            "spring.lifecycle.timeout-per-shutdown-phase=1ms")
                    .withBean(Listener.class)
                    .run(context -> {
                        BlockingRead channel = context.getBean(Listener.class).channel;
                        context.getBean(QueueTemplate.class).put("orders", "tea");
                        assertThat(channel.reader.get().isVirtual()).isEqualTo(virtual);

                        Thread.startVirtualThread(context::close).join();

                        assertThat(channel.interrupter.get().isVirtual()).isFalse();
                    });
        }
    }
}
