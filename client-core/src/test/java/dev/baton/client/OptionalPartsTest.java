package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Checks that optional components cannot disrupt the client. */
@Isolated("It makes the log of all clients fail.")
@Timeout(60)
class OptionalPartsTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    /** Reloads the client as if in a runtime that {@code jlink} has built without the flight recorder. */
    private static final class WithoutFlightRecorder extends ClassLoader {
        private final AtomicInteger refused = new AtomicInteger();

        WithoutFlightRecorder() {
            super(OptionalPartsTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("jdk.jfr.")) {
                refused.incrementAndGet();
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("dev.baton.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                return known == null ? define(name) : known;
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void aClientConnectsWithoutTheFlightRecorder() throws Exception {
        WithoutFlightRecorder runtime = new WithoutFlightRecorder();
        Class<?> type = runtime.loadClass(BatonClient.class.getName());
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                AutoCloseable client =
                        (AutoCloseable) type.getMethod("connect", String.class).invoke(null, server.address())) {
            type.getMethod("awaitConnected", Duration.class).invoke(client, SECONDS_30);
            assertThat(type.getMethod("state").invoke(client)).hasToString("CONNECTED");
        }
        assertThat(runtime.refused).hasPositiveValue();
    }

    @Test
    void aClientConnectsWithALogBackendThatThrows() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.baton.client");
        Level before = logger.getLevel();
        AtomicInteger thrown = new AtomicInteger();
        AppenderBase<ILoggingEvent> broken = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                thrown.incrementAndGet();
                throw new NoClassDefFoundError("thrown by the test");
            }
        };
        broken.start();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(broken);
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(server.address())) {
            assertThat(client.awaitConnected(SECONDS_30)).isTrue();
            assertThat(client.getData("/x").data()).hasSize(3);
        } finally {
            logger.detachAppender(broken);
            logger.setLevel(before);
        }
        assertThat(thrown).hasPositiveValue();
    }
}
