package dev.baton.simulation.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.baton.recipes.aborts.AbortedCall;
import dev.baton.recipes.aborts.AbortedCall.Abort;
import dev.baton.recipes.aborts.RecipeCalls;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Interrupts, cancels, times out and closes every recipe call after each of its requests, in virtual time. */
@Tag("extended")
class AbortedCallsTest {
    private static final ClassLoader SIMULATED =
            Replacements.loader(AbortedCallsTest.class.getClassLoader(), "dev.baton.recipes.");

    /** Methods that start no work of their own, so there is nothing to abort. */
    private static final Set<String> WITHOUT_WORK = Set.of(
            // These methods are implemented by the application.
            "Task.run",
            "LockedTask.run",
            "MultiLockedTask.run",
            "ItemHandler.handle",
            // These methods only run application code, on the caller's thread or through its future.
            "LockHandle.run",
            "MultiLockHandle.run",
            "LoadBalancer.call",
            // These methods only deliver notifications.
            "LockHandle.lost",
            "LockHandle.revocationRequested",
            "MultiLockHandle.lost",
            "MultiLockHandle.revocationRequested",
            "Leadership.ended");

    /** All cases take about ten minutes. Shorter runs test only the queues, where an abort can lose data, and jobs, whose lock parent shares its ancestors with permanent znodes. */
    static Stream<Arguments> abortedCalls() {
        boolean full = Boolean.getBoolean("baton.full");
        List<Abort> aborts = full ? List.of(Abort.values()) : List.of(Abort.INTERRUPT, Abort.CANCEL);
        return RecipeCalls.all().keySet().stream()
                .filter(call ->
                        full || call.contains("Queue") || call.contains("WorkItem") || call.startsWith("ScheduledJob"))
                .flatMap(call -> aborts.stream().map(abort -> Arguments.of(call, abort)));
    }

    @ParameterizedTest
    @MethodSource("abortedCalls")
    void anAbortedCallLosesNothingAndLeavesNothingRunning(String call, Abort abort) throws Exception {
        Callable<?> aborts = (Callable<?>) SIMULATED
                .loadClass(AbortedCall.Sweep.class.getName())
                .getConstructor(String.class, String.class)
                .newInstance(call, abort.name());
        TestHost.run(1, true, false, aborts);
    }

    @Test
    void everyBlockingOrAsynchronousMethodIsCovered() {
        Set<String> methods = new TreeSet<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(location -> !location.contains("/internal/") && !location.contains("test"))
                .importPackages("dev.baton.recipes")) {
            for (JavaMethod method : type.getMethods()) {
                if (type.getModifiers().contains(JavaModifier.PUBLIC)
                        && method.getModifiers().contains(JavaModifier.PUBLIC)
                        && (method.getRawReturnType().isEquivalentTo(CompletableFuture.class)
                                || method.getThrowsClause().containsType(InterruptedException.class))) {
                    methods.add(type.getSimpleName() + "." + method.getName().replaceFirst("Async$", ""));
                }
            }
        }
        assertThat(methods).contains("SimpleQueue.take");
        methods.removeAll(WITHOUT_WORK);
        RecipeCalls.all().keySet().forEach(call -> List.of(call.split(",? ")).forEach(methods::remove));

        assertThat(methods).as("methods without an entry in RecipeCalls").isEmpty();
    }
}
