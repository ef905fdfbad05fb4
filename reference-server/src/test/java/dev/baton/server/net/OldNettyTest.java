package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Starts the server with some Netty classes missing, as under Spring Boot 3.5, which brings Netty 4.1. */
class OldNettyTest {
    /**
     * Reloads the class path without one Netty 4.2 class and without the native transports. Those would load their
     * native libraries a second time, and unloading them would break the other tests.
     */
    private static final class OldNetty extends URLClassLoader {
        OldNetty() {
            super(
                    Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                            .map(OldNetty::url)
                            .toArray(URL[]::new),
                    ClassLoader.getPlatformClassLoader());
        }

        private static URL url(String entry) {
            try {
                return Path.of(entry).toUri().toURL();
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException(entry, e);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.matches("io\\.netty\\.channel\\.(IoHandler|epoll\\..*)")) {
                throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
        }
    }

    @Test
    void theServerNamesTheVersionThatItNeeds() throws IOException {
        Consumer<Throwable> ignored = error -> {};
        try (OldNetty classes = new OldNetty()) {
            assertThatThrownBy(() -> classes.loadClass(ServerEventLoop.class.getName())
                            .getMethod("createIdle", String.class, Consumer.class)
                            .invoke(null, "test", ignored))
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("the server needs Netty 4.2");
        }
    }
}
