package dev.baton.simulation.hosted;

import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * Reruns the recipe tests in a simulated ensemble, once for each seed. A seed determines the faults and the order of all
 * events.
 *
 * <p>{@code -Dbaton.stage.seeds} sets the number of seeds; the default is 1. {@code -Dbaton.stage.seed=17} runs only
 * this seed and prints the events.
 */
public final class SimulatedBackEnd implements BackEnd, InvocationInterceptor {
    private static final long ONE = Long.getLong("baton.stage.seed", 0);
    private static final long SEEDS = Long.getLong("baton.stage.seeds", 1);
    private static final ClassLoader PLAYERS =
            Replacements.loader(SimulatedBackEnd.class.getClassLoader(), "dev.baton.recipes.");

    @Override
    public String connectString() {
        return TestHost.connectString();
    }

    @Override
    public void endSession(long sessionId) {
        TestHost.endSession(sessionId);
    }

    @Override
    public List<String> watchedPaths(long sessionId) {
        return TestHost.watchedPaths(sessionId);
    }

    @Override
    public boolean isSimulated() {
        return true;
    }

    @Override
    public String toString() {
        return "SIMULATED";
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> test, ExtensionContext context)
            throws Throwable {
        invocation.skip();
        if (ONE != 0) {
            play(ONE, true, test);
            return;
        }
        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                play(seed, false, test);
            } catch (Throwable e) {
                throw new AssertionError("fails with -Dbaton.stage.seed=" + seed + ": " + e, e);
            }
        }
    }

    private static void play(long seed, boolean printing, ReflectiveInvocationContext<Method> test) throws Throwable {
        Class<?> players = PLAYERS.loadClass(test.getTargetClass().getName());
        Method method = players.getDeclaredMethod(
                test.getExecutable().getName(), test.getExecutable().getParameterTypes());
        Object[] arguments = test.getArguments().stream()
                .map(argument -> below(argument, seed))
                .toArray();
        boolean calm = method.getAnnotation(OnBackEnds.class).calm();
        TestHost.run(seed, calm, printing, () -> {
            Constructor<?> constructor = players.getDeclaredConstructor();
            constructor.setAccessible(true);
            Object instance = constructor.newInstance();
            giveDirectories(test.getTarget().orElseThrow(), instance, seed);
            call(annotated(players, BeforeEach.class, HierarchyTraversalMode.TOP_DOWN), instance);
            try {
                call(List.of(method), instance, arguments);
            } finally {
                call(annotated(players, AfterEach.class, HierarchyTraversalMode.BOTTOM_UP), instance);
            }
            return null;
        });
    }

    /**
     * Copies the directories that JUnit has injected into the test instance to the instance that runs in the
     * simulation.
     */
    private static void giveDirectories(Object from, Object to, long seed) throws ReflectiveOperationException {
        for (Field field : AnnotationSupport.findAnnotatedFields(from.getClass(), TempDir.class)) {
            field.setAccessible(true);
            Field its = to.getClass().getDeclaredField(field.getName());
            its.setAccessible(true);
            its.set(to, below(field.get(from), seed));
        }
    }

    /** Replaces a directory argument with a separate subdirectory for this seed. Returns other arguments unchanged. */
    private static Object below(Object argument, long seed) {
        if (!(argument instanceof Path directory)) {
            return argument;
        }
        try {
            return Files.createDirectories(directory.resolve("seed-" + seed));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Method> annotated(
            Class<?> players, Class<? extends java.lang.annotation.Annotation> kind, HierarchyTraversalMode order) {
        return AnnotationSupport.findAnnotatedMethods(players, kind, order);
    }

    private static void call(List<Method> methods, Object instance, Object... arguments) throws Exception {
        for (Method method : methods) {
            method.setAccessible(true);
            try {
                method.invoke(instance, arguments);
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof Exception exception) {
                    throw exception;
                }
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw e;
            }
        }
    }
}
