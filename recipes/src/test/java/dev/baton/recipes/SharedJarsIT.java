package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.RealBackEnd;
import java.io.File;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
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
        TTL_NODE,
        WAITS
    }

    /**
     * A deployed application.
     *
     * @param context the class loader and the tenant that the user code saw on its first call
     */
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
    @Tag("extended")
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
        // Let a second application use the library, which keeps alive any shared thread that the first application has
        // started.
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

        awaitUnloaded(weak);
        Reference.reachabilityFence(client);
    }

    /**
     * The first application to use the shared jars must be unloadable. The risk is that Netty permanently keeps an
     * exception from its initialization, and its stack trace can reference the application's classes.
     */
    @Test
    @Tag("extended")
    void theApplicationThatInitializesTheSharedJarsCanBeUnloaded() throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            jars.add(new File(jar).toURI().toURL());
        }
        try (URLClassLoader shared =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            awaitUnloaded(deployAndCloseOn(shared));
        }
    }

    private Reference<ClassLoader> deployAndCloseOn(ClassLoader sharedJars) throws Exception {
        ClassLoader loader = new ApplicationLoader("first", sharedJars);
        ((AutoCloseable) start(loader, Feature.LOCK, () -> {})).close();
        return new WeakReference<>(loader);
    }

    private static void awaitUnloaded(Reference<ClassLoader> loader) {
        await().pollInterval(Duration.ofMillis(500)).atMost(LIMIT).until(() -> {
            System.gc();
            return loader.refersTo(null);
        });
    }

    private Deployment deploy(String name, Feature feature) throws Exception {
        ClassLoader loader = new ApplicationLoader(name);
        CompletableFuture<String> context = new CompletableFuture<>();
        Runnable probe = () -> {
            ClassLoader seen = Thread.currentThread().getContextClassLoader();
            context.complete("loader=" + seen + " tenant=" + TENANT.get());
            TENANT.set(loader); // leave a value in a thread-local, as many libraries do
        };
        return new Deployment((BatonClient) start(loader, feature, probe), new WeakReference<>(loader), get(context));
    }

    /** Starts an application, and returns its client. */
    private Object start(ClassLoader loader, Feature feature, Runnable probe) throws Exception {
        Callable<?> application = (Callable<?>) loader.loadClass(DeployedApplication.class.getName())
                .getConstructors()[0]
                .newInstance(RealBackEnd.BATON.connectString(), path + "/" + loader, feature.name(), probe);
        return callIn(loader, application);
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
            this(name, SharedJarsIT.class.getClassLoader());
        }

        ApplicationLoader(String name, ClassLoader sharedJars) {
            super(name, new URL[] {CLASSES}, sharedJars);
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
