package dev.baton.testing;

import java.util.Queue;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * The servers shared within one {@link BatonTest} scope. JUnit's store closes them.
 *
 * @param started the servers as their concrete type, for parameters of that type
 * @param recorded the same servers, wrapped to record the faults that the test injects
 * @param faults the recorded faults
 * @param beforeStop actions to run before the servers stop
 */
record TestServers(TestEnsemble started, RecordedEnsemble recorded, FaultLog faults, Queue<Runnable> beforeStop)
        implements StoredResource {
    private static TestServers of(TestEnsemble started) {
        FaultLog faults = new FaultLog();
        return new TestServers(started, new RecordedEnsemble(started, faults), faults, new ConcurrentLinkedQueue<>());
    }

    /** Starts servers. */
    static TestServers start(TestSettings settings) {
        ClientPause.prepare();
        if (settings.backend() == Backend.CONTAINERS) {
            GrowingTokens.noteRunningServers();
            return of(provider().start(settings.members(), settings.server()));
        }
        return of(settings.members() == 1 ? EmbeddedBaton.start() : EmbeddedEnsemble.start(settings.members()));
    }

    /** Returns the provider that starts ensembles in containers. */
    static ContainerProvider provider() {
        try {
            return ServiceLoader.load(ContainerProvider.class, TestServers.class.getClassLoader())
                    .findFirst()
                    .orElseThrow(() -> new ExtensionConfigurationException(
                            "this build of the test kit does not support containers"));
        } catch (ServiceConfigurationError | NoClassDefFoundError e) {
            throw new ExtensionConfigurationException(
                    "backend = CONTAINERS needs Testcontainers 2. Add org.testcontainers:testcontainers as a test"
                            + " dependency.",
                    e);
        }
    }

    /** Clears the faults that a test has left behind. Stopped members are not restarted. */
    void healAfterTest() {
        if (faults.isFaulty()) {
            recorded.heal();
        }
    }

    @Override
    public void close() {
        try {
            beforeStop.forEach(Runnable::run);
        } finally {
            started.close();
        }
    }
}
