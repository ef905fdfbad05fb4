package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.RealBackEnd;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several applications share Baton's jars in one process, as they do in an application server. */
@Isolated("Its garbage collections would pause other tests.")
class SharedJarsIT extends RecipeSuite {
    private static final InheritableThreadLocal<Object> TENANT = new InheritableThreadLocal<>();

    /** The ways in which Baton calls user code or keeps a timer. */
    public enum Feature {
        STATE_LISTENER,
        REQUEST_LISTENER,
        HOST_PROVIDER,
        CACHES,
        STREAM,
        UPDATE_FUNCTION,
        LOCK,
        LEADER_TASK,
        JOB,
        CONSUMER,
        HEALTH_CHECK,
        GROUP,
        IDEMPOTENT_TASK,
        RATE_LIMITER,
        TTL_NODE,
        WAITS
    }

    /** @param context the class loader and the tenant that the user code saw on its first call */
    private record Deployment(BatonClient client, Reference<ClassLoader> loader, String context) {}

    @ParameterizedTest
    @EnumSource
    void userCodeRunsWithTheLoaderOfItsApplicationAndInheritsNoThreadLocals(Feature feature) throws Exception {
        closing(deploy("first", feature).client());
        Deployment second = deploy("second", feature);
        closing(second.client());

        assertThat(second.context()).isEqualTo("loader=second tenant=null");
    }

    @Test
    void anApplicationThatHasClosedItsClientCanBeUnloadedWhileAnotherKeepsWorking() throws Exception {
        Map<Feature, Reference<ClassLoader>> loaders = new EnumMap<>(Feature.class);
        for (Feature feature : Feature.values()) {
            loaders.put(feature, deployAndClose(feature));
        }

        await().pollInterval(Duration.ofSeconds(1)).atMost(LIMIT).untilAsserted(() -> {
            System.gc();
            loaders.values().removeIf(loader -> loader.refersTo(null));
            assertThat(loaders.keySet()).isEmpty();
        });
    }

    private Reference<ClassLoader> deployAndClose(Feature feature) throws Exception {
        Deployment deployment = deploy(feature.name(), feature);
        // Another application keeps any shared thread running that this one has started.
        closing(Mutex.on(client(RealBackEnd.BATON), path + "/other-" + feature).acquire(LIMIT));
        deployment.client().close();
        return deployment.loader();
    }

    @Test
    void aReferenceToAClosedClientDoesNotKeepItsLoader() throws Exception {
        ClassLoader[] loader = {new ApplicationLoader("closed")};
        Reference<ClassLoader> weak = new WeakReference<>(loader[0]);
        BatonClient client = callIn(loader[0], () -> client(RealBackEnd.BATON));
        loader[0] = null;
        client.close();

        await().pollInterval(Duration.ofMillis(500)).atMost(LIMIT).until(() -> {
            System.gc();
            return weak.refersTo(null);
        });
        Reference.reachabilityFence(client);
    }

    private Deployment deploy(String name, Feature feature) throws Exception {
        ClassLoader loader = new ApplicationLoader(name);
        CompletableFuture<String> context = new CompletableFuture<>();
        Runnable probe = () -> {
            ClassLoader seen = Thread.currentThread().getContextClassLoader();
            context.complete("loader=" + seen + " tenant=" + TENANT.get());
            TENANT.set(loader); // many libraries leave values in thread-locals
        };
        Callable<?> application = (Callable<?>) loader.loadClass(DeployedApplication.class.getName())
                .getConstructors()[0]
                .newInstance(RealBackEnd.BATON.connectString(), path + "/" + name, feature, probe);
        return new Deployment((BatonClient) callIn(loader, application), new WeakReference<>(loader), get(context));
    }

    /** Runs code on a thread of an application. */
    private static <T> T callIn(ClassLoader loader, Callable<T> code) throws Exception {
        FutureTask<T> task = new FutureTask<>(() -> {
            TENANT.set(loader);
            return code.call();
        });
        Thread thread = new Thread(task);
        thread.setContextClassLoader(loader);
        thread.start();
        return task.get();
    }

    /** Defines its own copy of {@link DeployedApplication}, and shares all other classes. */
    private static final class ApplicationLoader extends URLClassLoader {
        private static final URL CLASSES =
                SharedJarsIT.class.getProtectionDomain().getCodeSource().getLocation();

        ApplicationLoader(String name) {
            super(name, new URL[] {CLASSES}, SharedJarsIT.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(DeployedApplication.class.getName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }

        @Override
        public String toString() {
            return getName();
        }
    }
}
