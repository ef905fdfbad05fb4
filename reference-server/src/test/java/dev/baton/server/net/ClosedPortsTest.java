package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.baton.server.PortReservation;
import dev.baton.server.internal.FaultHooks;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.handler.logging.LoggingHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("extended")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the test launches the Unix command true")
@Isolated("the child processes would also inherit the sockets of other tests")
class ClosedPortsTest {
    private static final int LAUNCHERS = 8;
    private static final int ROUNDS = 40;

    @Test
    void aPortIsFreeAfterCloseWhileTheApplicationLaunchesProcesses() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(LAUNCHERS);
        List<Future<?>> launchers = new ArrayList<>();
        for (int i = 0; i < LAUNCHERS; i++) {
            launchers.add(threads.submit(() -> {
                while (!done.get()) {
                    new ProcessBuilder("true").start().waitFor();
                }
                return null;
            }));
        }
        try {
            for (int round = 0; round < ROUNDS; round++) {
                listenCloseAndBindAgain();
            }
        } finally {
            done.set(true);
            threads.shutdown();
        }
        for (Future<?> launcher : launchers) {
            launcher.get();
        }
    }

    private static void listenCloseAndBindAgain() throws IOException {
        try (PortReservation port = PortReservation.open();
                Socket successor = new Socket()) {
            successor.setReuseAddress(true);
            InetSocketAddress address;
            try (ServerEventLoop eventLoop = ServerEventLoop.create(cause -> {}, FaultHooks.NONE)) {
                ServerBootstrap bootstrap = new ServerBootstrap()
                        .group(eventLoop.group())
                        .channelFactory(eventLoop.serverChannels())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childHandler(new LoggingHandler());
                address = new ListeningSocket(eventLoop, "test", bootstrap)
                        .bind(new Endpoint("127.0.0.1", port.port()))
                        .join();
            }
            assertThatCode(() -> successor.bind(address)).doesNotThrowAnyException();
        }
    }
}
