package dev.baton.testing.history;

import java.lang.reflect.Constructor;
import java.util.Objects;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Injects a {@link History} into tests, constructors and lifecycle methods that declare a parameter of that type. After
 * each test, the extension calls {@link History#check} unless the test already has.
 *
 * <p>{@link dev.baton.testing.BatonTest} includes this extension; other test classes can use
 * {@code @ExtendWith(HistoryExtension.class)}. A history injected into {@code @BeforeAll} is shared by all tests of the
 * class.
 */
public final class HistoryExtension implements ParameterResolver, AfterEachCallback {
    private static final Namespace NAMESPACE = Namespace.create(HistoryExtension.class);

    /** Creates the extension. JUnit calls this. */
    public HistoryExtension() {}

    /** Scopes constructor parameters to the test rather than the class. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == History.class;
    }

    @Override
    @SuppressWarnings("deprecation") // JUnit 5 has no Store.computeIfAbsent
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        // JUnit 5.11 passes the class's context to every constructor. All tests would then share one history, and
        // only the first would be checked.
        if (parameter.getDeclaringExecutable() instanceof Constructor
                && context.getTestMethod().isEmpty()
                && context.getTestInstanceLifecycle().orElse(null) == Lifecycle.PER_METHOD) {
            throw new ParameterResolutionException(
                    "a History in a constructor requires JUnit 5.12 or later. Move the parameter to @BeforeEach or to the test.");
        }
        return Objects.requireNonNull(
                context.getStore(NAMESPACE).getOrComputeIfAbsent(History.class, key -> new History(), History.class));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        History history = context.getStore(NAMESPACE).get(History.class, History.class);
        if (history != null && !history.isChecked()) {
            history.check();
        }
    }
}
