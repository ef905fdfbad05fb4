package dev.baton.testing;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.BatonException;
import dev.baton.testing.BatonTest.Scope;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/**
 * Implements {@link BatonTest}. The extension is stateless; JUnit's store holds the clients and servers. After a test
 * or class, the store closes them in reverse order, so each client closes before its server.
 */
final class BatonExtension
        implements ExecutionCondition,
                BeforeAllCallback,
                TestInstancePreConstructCallback,
                BeforeEachCallback,
                AfterEachCallback,
                ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(BatonExtension.class);
    private static final String CONTAINERS_REQUIRED = "baton.test.containers.required";
    private static final Set<Class<?>> EMBEDDED = Set.of(EmbeddedBaton.class, EmbeddedEnsemble.class);
    private static final Set<Class<?>> TYPES = Set.of(
            TestEnsemble.class, TestMember.class, BatonClient.class, EmbeddedBaton.class, EmbeddedEnsemble.class);

    /**
     * Disables a class whose containers cannot start. JUnit then reports its tests as skipped and runs none of its
     * code.
     */
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (context.getTestMethod().isPresent() || settings(context).backend() == Backend.EMBEDDED) {
            return ConditionEvaluationResult.enabled("needs no container");
        }
        boolean required = context.getConfigurationParameter(CONTAINERS_REQUIRED)
                .map(Boolean::valueOf)
                .orElse(false);
        return containersCondition(TestServers.provider(), required);
    }

    static ConditionEvaluationResult containersCondition(ContainerProvider provider, boolean required) {
        Optional<String> reason = provider.unavailableReason();
        if (reason.isEmpty()) {
            return ConditionEvaluationResult.enabled("containers can start");
        }
        if (required) {
            throw new ExtensionConfigurationException(
                    "no container can start, but " + CONTAINERS_REQUIRED + " = true: " + reason.get());
        }
        return ConditionEvaluationResult.disabled("no container can start: " + reason.get());
    }

    /** Scopes constructor parameters to the test rather than the class. JUnit 5.11 does not call this method. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        publish(context);
    }

    /**
     * Starts the servers before other extensions need them. With the per-class lifecycle, this runs even before
     * beforeAll.
     */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        publish(context);
    }

    /** Starts the class's servers and makes them available through {@link RunningServers} until the class finishes. */
    private static void publish(ExtensionContext context) {
        if (settings(context).scope() != Scope.METHOD) {
            Class<?> testClass = context.getRequiredTestClass();
            var unused = stored(
                    contextWithAnnotation(context).getStore(NAMESPACE),
                    "published " + testClass.getName(),
                    () -> RunningServers.add(testClass, servers(context)),
                    StoredResource.class);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        servers(context).faults().add("test " + nameOf(context) + " begins");
    }

    @Override
    public void afterEach(ExtensionContext context) {
        TestServers servers = servers(context);
        Optional<Throwable> failure =
                context.getExecutionException().filter(cause -> !(cause instanceof TestAbortedException));
        if (failure.isPresent()) {
            Path folder = Evidence.root().resolve(nameOf(context));
            Evidence.write(folder, context.getDisplayName(), failure.get(), servers, diagnostics(context));
        }
        servers.healAfterTest();
    }

    /** Returns the class name, the method name and the repetition number. */
    private static String nameOf(ExtensionContext context) {
        String id = context.getUniqueId();
        String repetition = id.matches(".*:#\\d+]") ? id.substring(id.lastIndexOf('#') + 1, id.length() - 1) : "";
        return context.getRequiredTestClass().getName() + "."
                + context.getRequiredTestMethod().getName() + (repetition.isEmpty() ? "" : "-" + repetition);
    }

    private static Map<String, String> diagnostics(ExtensionContext context) {
        Map<String, String> all = new TreeMap<>();
        for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
            TestClients clients = at.getStore(NAMESPACE).get(clientsKey(at), TestClients.class);
            if (clients != null) {
                clients.diagnostics().forEach(all::putIfAbsent);
            }
        }
        return all;
    }

    private static String clientsKey(ExtensionContext context) {
        return "clients of " + context.getUniqueId();
    }

    /** Leaves parameters with another annotation, for example {@code @Autowired}, to other extensions. */
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.isAnnotated(ConnectString.class)
                || parameter.getParameter().getAnnotations().length == 0
                        && TYPES.contains(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        if (parameter.isAnnotated(ConnectString.class) && type != String.class) {
            throw new ParameterResolutionException(
                    "@ConnectString needs a parameter of type String, not " + type.getName() + ": " + where(parameter));
        }
        if (context.getTestMethod().isEmpty() && settings(context).scope() == Scope.METHOD) {
            throw new ParameterResolutionException(where(parameter)
                    + " belongs to the class, but with scope = METHOD each test has a separate server."
                    + " Move the parameter to @BeforeEach or to the test, or use scope = CLASS.");
        }
        TestServers servers = servers(context);
        if (type == String.class) {
            return servers.recorded().connectString();
        }
        if (type == TestEnsemble.class) {
            return servers.recorded();
        }
        if (type == TestMember.class) {
            return member(servers.recorded(), parameter);
        }
        return EMBEDDED.contains(type)
                ? embedded(servers.started(), parameter, context)
                : connect(servers.recorded(), parameter, context);
    }

    /** Resolves a {@link TestMember} parameter: the n-th parameter of that type receives the n-th member. */
    private static TestMember member(RecordedEnsemble servers, ParameterContext parameter) {
        Class<?>[] types = parameter.getDeclaringExecutable().getParameterTypes();
        long before = Arrays.stream(types, 0, parameter.getIndex())
                .filter(type -> type == TestMember.class)
                .count();
        if (before >= servers.members().size()) {
            throw new ParameterResolutionException("there is no member " + (before + 1) + " for " + where(parameter)
                    + ". Increase members in @BatonTest.");
        }
        return servers.members().get(Math.toIntExact(before));
    }

    private static TestEnsemble embedded(TestEnsemble servers, ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        if (!type.isInstance(servers)) {
            TestSettings settings = settings(context);
            throw new ParameterResolutionException(
                    "@BatonTest with members = " + settings.members() + " and backend = " + settings.backend()
                            + " provides no " + type.getSimpleName() + ": " + where(parameter)
                            + ". Use the type TestEnsemble.");
        }
        return servers;
    }

    private static BatonClient connect(RecordedEnsemble servers, ParameterContext parameter, ExtensionContext context) {
        if (servers.members().stream().noneMatch(TestMember::isRunning)) {
            throw new ParameterResolutionException("cannot open a session for " + where(parameter) + ": " + servers
                    + " is not running. A test of " + settings(context).annotated()
                    + " stopped it. Call restart() in that test, or use scope = METHOD.");
        }
        BatonClient client = BatonClient.connect(ClientOptions.of(servers.connectString())
                .withSessionTimeout(settings(context).sessionTimeout()));
        stored(context.getStore(NAMESPACE), clientsKey(context), TestClients::new, TestClients.class)
                .add(parameter.getParameter().getName(), client);
        try {
            client.sync("/");
        } catch (BatonException e) {
            throw new ParameterResolutionException(
                    "cannot open a session with " + servers + " for " + where(parameter), e);
        }
        return client;
    }

    private static String where(ParameterContext parameter) {
        return "parameter " + parameter.getIndex() + " of " + parameter.getDeclaringExecutable();
    }

    /** Returns the servers of the test, class or run, starting them on the first call. */
    private static TestServers servers(ExtensionContext context) {
        TestSettings settings = settings(context);
        ExtensionContext owner = settings.scope() == Scope.METHOD ? context : contextWithAnnotation(context);
        boolean ofRun = settings.scope() == Scope.RUN;
        Store store = ofRun ? storeOfRun(context) : owner.getStore(NAMESPACE);
        return stored(
                store,
                "servers of " + (ofRun ? settings.sharingKey() : owner.getUniqueId()),
                () -> TestServers.start(settings),
                TestServers.class);
    }

    /** Returns a value from the store, creating it on the first call. JUnit 5 has no {@code Store.computeIfAbsent}. */
    @SuppressWarnings("deprecation")
    private static <T extends StoredResource> T stored(Store store, String key, Supplier<T> creator, Class<T> type) {
        return Objects.requireNonNull(store.getOrComputeIfAbsent(key, absent -> creator.get(), type));
    }

    private static Store storeOfRun(ExtensionContext context) {
        try {
            return context.getStore(StoreScope.LAUNCHER_SESSION, NAMESPACE);
        } catch (LinkageError e) {
            // JUnit before 5.13 has no store for the launcher session, so use the root context's store.
            return context.getRoot().getStore(NAMESPACE);
        }
    }

    private static TestSettings settings(ExtensionContext context) {
        Class<?> annotated = contextWithAnnotation(context).getRequiredTestClass();
        BatonTest test =
                AnnotationSupport.findAnnotation(annotated, BatonTest.class).orElseThrow();
        return TestSettings.of(test, annotated, context::getConfigurationParameter);
    }

    /** Returns the context of the nearest class with the annotation: the test class or one of its outer classes. */
    private static ExtensionContext contextWithAnnotation(ExtensionContext context) {
        for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
            if (at.getTestMethod().isEmpty() && isAnnotated(at.getTestClass())) {
                return at;
            }
        }
        throw new ExtensionConfigurationException(
                "BatonExtension needs the annotation @BatonTest on " + context.getRequiredTestClass());
    }

    private static boolean isAnnotated(Optional<Class<?>> type) {
        return type.isPresent() && AnnotationSupport.isAnnotated(type.get(), BatonTest.class);
    }
}
