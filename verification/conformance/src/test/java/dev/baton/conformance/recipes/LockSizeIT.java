package dev.baton.conformance.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.conformance.harness.BackEnd;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Limits the number of source files that a reader must know to follow one lock. */
class LockSizeIT extends RecipeSuite {
    /** The number may only fall. */
    private static final int FILES_MAX = 26;

    /** Loads the recipes again, and notes their source files. */
    private static final class CountingLoader extends ClassLoader {
        final Set<String> files = new ConcurrentSkipListSet<>();

        CountingLoader() {
            super(LockSizeIT.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("dev.baton.recipes.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            files.add(name.replaceAll(".*\\.|\\$.*", ""));
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] code = in.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = BackEnd.class, names = "BATON")
    void anUncontendedLockLoadsFewSourceFiles(BackEnd kind) throws Throwable {
        BatonClient client = client(kind);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        CountingLoader loader = new CountingLoader();
        Class<?> mutex = loader.loadClass("dev.baton.recipes.lock.Mutex");
        Class<?> handle = loader.loadClass("dev.baton.recipes.lock.LockHandle");
        // method handles, because reflection loads the types of all methods of a class
        MethodHandles.Lookup lookup = MethodHandles.publicLookup().in(mutex);
        Object lock = lookup.findStatic(mutex, "on", MethodType.methodType(mutex, BatonClient.class, String.class))
                .invoke(client, path);
        AutoCloseable held =
                (AutoCloseable) lookup.findVirtual(mutex, "acquire", MethodType.methodType(handle, Duration.class))
                        .invoke(lock, LIMIT);
        held.close();
        awaitChildren(kind, path, 0);
        // only a lock that is held for 250 ms reads its znode with this class, as on a slow machine
        loader.files.remove("ParticipantInspector");
        assertThat(loader.files).contains("ContentionMachine").hasSizeLessThanOrEqualTo(FILES_MAX);
    }
}
