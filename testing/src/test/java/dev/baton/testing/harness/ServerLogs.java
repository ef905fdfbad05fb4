package dev.baton.testing.harness;

import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** Prints the output of the servers under test when a test fails, including those that the test has already closed. */
public final class ServerLogs implements BeforeEachCallback, TestWatcher {
    private static final int CLOSED_MAX = 10;

    private static final Set<ServerUnderTest> STARTED = ConcurrentHashMap.newKeySet();

    /** The output of the most recently closed servers. */
    private static final Deque<String> CLOSED = new ConcurrentLinkedDeque<>();

    static void register(ServerUnderTest server) {
        STARTED.add(server);
    }

    static void unregister(ServerUnderTest server) {
        if (STARTED.remove(server)) {
            CLOSED.add(titled(server));
            if (CLOSED.size() > CLOSED_MAX) {
                CLOSED.poll();
            }
        }
    }

    private static String titled(ServerUnderTest server) {
        return "---- " + server + "\n" + server.log();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        CLOSED.clear();
    }

    @Override
    public void testFailed(ExtensionContext context, Throwable cause) {
        System.err.println("---- servers at the failure of " + context.getUniqueId());
        CLOSED.forEach(System.err::println);
        STARTED.forEach(server -> System.err.println(titled(server)));
    }
}
