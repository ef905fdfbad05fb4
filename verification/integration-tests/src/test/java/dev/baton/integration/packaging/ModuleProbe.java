package dev.baton.integration.packaging;

import dev.baton.client.BatonClient;
import dev.baton.data.Stat;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;

/** A program that uses the client and the recipes. The test runs it with their jars on the module path. */
public final class ModuleProbe {
    private ModuleProbe() {}

    /** Prints the modules of the libraries, and checks that the program cannot use their internal classes. */
    public static void main(String[] arguments) throws Exception {
        try (BatonClient client = BatonClient.connect(arguments[0])) {
            client.create(arguments[1], new byte[] {7});
            LockHandle handle = Mutex.on(client, arguments[1] + "/lock").acquire(Duration.ofSeconds(30));
            handle.release();
        }
        for (Class<?> type : new Class<?>[] {Stat.class, BatonClient.class, Mutex.class}) {
            System.out.println(type.getModule().getName());
        }
        for (String hidden : new String[] {
            "dev.baton.client.transport.SessionDriver",
            "dev.baton.recipes.internal.contention.ContentionDriver",
            "dev.baton.wire.session.ConnectRequest"
        }) {
            Method called = Arrays.stream(Class.forName(hidden).getDeclaredMethods())
                    .filter(method -> Modifier.isPublic(method.getModifiers()))
                    .findFirst()
                    .orElseThrow();
            System.out.println(hidden + (called.trySetAccessible() ? " can be used" : " is hidden"));
        }
    }
}
