package dev.baton.simulation.instrument;

import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.client.RecipeWorkload;
import dev.baton.simulation.client.RestoreWorkload;
import dev.baton.simulation.client.SharedWorkload;
import dev.baton.simulation.context.SimContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Loads the recipes, the client API and the simulated client programs that use them, redirecting calls as the package
 * documentation describes.
 */
public final class InstrumentingClassLoader extends ClassLoader {
    private static final String HOME = "dev/baton/simulation/instrument/";
    private static final String CAST = "dev.baton.simulation.recipe.RecipeWorkloads";
    private static final String RECIPES = "dev.baton.recipes.";

    /** The client packages that this class loader instruments. Their subpackages are not included. */
    private static final Set<String> CLIENT = Set.of(
            "dev.baton.client",
            "dev.baton.client.cache",
            "dev.baton.client.internal",
            "dev.baton.client.internal.access",
            "dev.baton.client.internal.mirror",
            "dev.baton.client.internal.recipe",
            "dev.baton.client.mirror",
            "dev.baton.client.stream");

    private static final Map<String, String> CALLS = Set.of(
                    "java/lang/System.nanoTime",
                    "java/lang/System.currentTimeMillis",
                    "java/time/Instant.now",
                    "java/time/InstantSource.system",
                    "java/util/UUID.randomUUID",
                    "java/util/concurrent/CompletableFuture.delayedExecutor",
                    "dev/baton/client/transport/BackgroundThreads.afterNanos",
                    "dev/baton/client/transport/BackgroundThreads.background",
                    "dev/baton/client/transport/BackgroundThreads.newThread",
                    "dev/baton/wire/host/LocalHost.hostName")
            .stream()
            .collect(Collectors.toUnmodifiableMap(call -> call, call -> HOME + "SimulatedJdk"));

    private static final Map<String, String> RENAMED = Map.of(
            "java/util/concurrent/ThreadLocalRandom",
            HOME + "SimRandom",
            "java/lang/ProcessHandle",
            HOME + "SimProcess",
            "dev/baton/client/transport/SessionDriver",
            HOME + "SimDriver");

    /** The classes whose threads are replaced by simulated threads. */
    private static final Set<String> WITH_THREADS = Set.of(
            "dev.baton.recipes.scheduler.JobAttempt",
            "dev.baton.client.internal.TaskThread",
            "dev.baton.recipes.lock.LockOwner");

    static {
        // This must run before the first instance exists: a class loader becomes parallel capable only at its creation.
        registerAsParallelCapable();
    }

    /**
     * The additional replacements needed to run an unmodified, multithreaded test in a simulated ensemble. The three
     * maps are passed to {@link CallRewriter}.
     *
     * @param tree the test's package, including all its subpackages
     * @param calls maps each method to the class that has its static replacement
     */
    public record TestSetup(
            String tree, Map<String, String> calls, Map<String, String> made, Map<String, String> renamed) {}

    private static final InstrumentingClassLoader PROGRAMS =
            new InstrumentingClassLoader(InstrumentingClassLoader.class.getClassLoader(), null);

    private final String programs;
    private final CallRewriter bender;
    private final CallRewriter withThreads;

    private InstrumentingClassLoader(ClassLoader parent, @Nullable TestSetup setup) {
        super("bent", parent);
        if (setup == null) {
            programs = "dev.baton.simulation.recipe.";
            bender = new CallRewriter(CALLS, Map.of(), RENAMED);
            withThreads = new CallRewriter(
                    and(
                            CALLS,
                            Map.of(
                                    "dev/baton/client/internal/Futures.await",
                                    HOME + "SimThread",
                                    "dev/baton/client/internal/recipe/RecipeContext.newThread",
                                    "dev/baton/simulation/recipe/JobThreads")),
                    Map.of(),
                    and(RENAMED, Map.of("java/lang/Thread", HOME + "SimThread")));
        } else {
            programs = setup.tree();
            bender = new CallRewriter(and(CALLS, setup.calls()), setup.made(), and(RENAMED, setup.renamed()));
            withThreads = bender;
        }
    }

    private static Map<String, String> and(Map<String, String> some, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(some);
        all.putAll(more);
        return all;
    }

    /** Creates the client programs of one run that use a recipe. */
    public static RecipeWorkload cast(SharedWorkload workload, Recipe recipe) {
        try {
            return (RecipeWorkload) PROGRAMS.loadClass(CAST)
                    .getConstructor(SharedWorkload.class, Recipe.class)
                    .newInstance(workload, recipe);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create the recipe programs", e);
        }
    }

    /** Creates the client programs that keep local copies of data while the ensemble is restored. */
    public static RestoreWorkload restoreWorkload(SimContext context, long paceNanos) {
        try {
            return (RestoreWorkload) PROGRAMS.loadClass("dev.baton.simulation.recipe.LocalCopyWorkload")
                    .getConstructor(SimContext.class, long.class)
                    .newInstance(context, paceNanos);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create the client programs for the restore phase", e);
        }
    }

    /**
     * Creates a class loader for tests.
     *
     * @param parent loads the unchanged classes of the tests and of the recipes
     */
    public static InstrumentingClassLoader of(ClassLoader parent, TestSetup setup) {
        return new InstrumentingClassLoader(parent, setup);
    }

    private boolean isBent(String name) {
        return name.startsWith(RECIPES)
                || name.startsWith(programs)
                || CLIENT.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!isBent(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            return known == null ? define(name) : known;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bent = (WITH_THREADS.contains(name) ? withThreads : bender).rewrite(in.readAllBytes());
            return defineClass(name, bent, 0, bent.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
