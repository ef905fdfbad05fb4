package dev.baton.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.event.ListenerRegistration;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that all packages of the public API follow the same conventions. */
class ApiConventionsTest {
    /** Methods that return a future for an event. They start no work, so their names have no {@code Async} suffix. */
    private static final Set<String> EVENTS = Set.of(
            "ready",
            "lost",
            "joined",
            "created",
            "registered",
            "elected",
            "ended",
            "revocationRequested",
            "terminated");

    /** Methods that wait until another participant acts. */
    private static final Set<String> WAITING =
            Set.of("acquire", "take", "await", "enter", "leave", "awaitConnected", "awaitReady");

    /** Matches the names of additional methods that wait for other participants. */
    private static final Pattern WAITING_VARIANTS =
            Pattern.compile("await\\w+|withLock|tryAcquire|poll|next|run|drain");

    /** Matches the names of the types that users build themselves, such as options, as opposed to result records. */
    private static final Pattern OPTIONS =
            Pattern.compile("\\w+(Options|Spec|Update)|LockOwner|ServiceInstance|HealthCheck");

    /** Methods that wait but take no timeout, because they run a task that may wait. */
    private static final Set<String> WAITING_WITHOUT_DURATION = Set.of("LockHandle.run", "MultiLockHandle.run");

    private static final int OPTIONS_IN_CONSTRUCTOR_MAX = 2;

    /** The types of the product by package. */
    private static final Map<String, List<JavaClass>> PRODUCT =
            ArchitectureTest.PRODUCT.stream().collect(Collectors.groupingBy(JavaClass::getPackageName));

    private static final String CHECKED = "com.google.errorprone.annotations.CheckReturnValue";

    static List<String> packages() {
        return Arrays.stream(new PackageMap("dev.baton").api())
                .filter(name -> !name.endsWith(".containers")) // Testcontainers is not on the class path here
                .toList();
    }

    /** Returns the packages of the client and of the recipes. */
    static List<String> clientPackages() {
        return packages().stream()
                .filter(name -> name.matches("dev\\.baton\\.(client|recipes).*"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void methodsThatReturnFuturesEndInAsync(String name) {
        assertThat(methods(name)
                        .filter(method -> CompletionStage.class.isAssignableFrom(method.getReturnType()))
                        .filter(method -> !method.getName().endsWith("Async"))
                        .filter(method -> !(EVENTS.contains(method.getName()) && method.getParameterCount() == 0))
                        .filter(method -> !isCallback(method.getDeclaringClass())))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void eachAsynchronousMethodHasABlockingTwin(String name) {
        List<String> wrong = new ArrayList<>();
        methods(name).filter(method -> method.getName().endsWith("Async")).forEach(method -> {
            String plain = method.getName().substring(0, method.getName().length() - "Async".length());
            Optional<Method> twin = Arrays.stream(method.getDeclaringClass().getMethods())
                    .filter(other -> other.getName().equals(plain) && haveSameParameters(other, method))
                    .findFirst();
            if (twin.isEmpty()) {
                wrong.add("has no blocking counterpart: " + method);
            }
        });
        assertThat(wrong).isEmpty();
    }

    /**
     * Returns whether a blocking method and its asynchronous counterpart have the same parameter types. Function
     * parameters may differ, because the asynchronous variant's function returns a future.
     */
    private static boolean haveSameParameters(Method blocking, Method asynchronous) {
        Class<?>[] types = blocking.getParameterTypes();
        Class<?>[] others = asynchronous.getParameterTypes();
        return types.length == others.length
                && IntStream.range(0, types.length)
                        .allMatch(i -> types[i] == others[i] || isFunction(types[i]) && isFunction(others[i]));
    }

    private static boolean isFunction(Class<?> type) {
        return type.isAnnotationPresent(FunctionalInterface.class);
    }

    @ParameterizedTest
    @MethodSource("packages")
    void plainRequestsDoNotThrowInterruptedException(String name) {
        assertThat(methods(name)
                        .filter(ApiConventionsTest::isInterruptible)
                        .filter(method -> !isCallback(method.getDeclaringClass()))
                        .filter(method -> !Lock.class.isAssignableFrom(method.getDeclaringClass()))
                        .filter(method -> !waitsWithTimeout(method))
                        .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName()))
                .isSubsetOf(WAITING_WITHOUT_DURATION);
    }

    /**
     * A method that waits with a timeout must throw InterruptedException. The test kit is exempt: it waits only for its
     * own servers, and fails the test on an interrupt.
     */
    @ParameterizedTest
    @MethodSource("clientPackages")
    void waitsWithATimeoutThrowInterruptedException(String name) {
        assertThat(methods(name)
                        .filter(method -> !method.getName().endsWith("Async"))
                        .filter(ApiConventionsTest::waitsWithTimeout)
                        .filter(method -> !isInterruptible(method)))
                .isEmpty();
    }

    private static boolean waitsWithTimeout(Method method) {
        String plain = method.getName().replace("Async", "");
        return Arrays.asList(method.getParameterTypes()).contains(Duration.class)
                && (WAITING.contains(plain) || WAITING_VARIANTS.matcher(plain).matches());
    }

    private static boolean isInterruptible(Method method) {
        return Arrays.asList(method.getExceptionTypes()).contains(InterruptedException.class);
    }

    /**
     * A method that waits for other participants must take a timeout. The methods of a {@link Lock} are exempt, since
     * the JDK prescribes their signatures.
     */
    @ParameterizedTest
    @MethodSource("packages")
    void methodsThatWaitForOthersTakeADuration(String name) {
        assertThat(methods(name)
                        .filter(method -> !Lock.class.isAssignableFrom(method.getDeclaringClass()))
                        .filter(method -> WAITING.contains(method.getName().replace("Async", "")))
                        .filter(method ->
                                !Arrays.asList(method.getParameterTypes()).contains(Duration.class)))
                .isEmpty();
    }

    /**
     * Plain requests take no timeout parameter, since their client's timeout applies; see
     * {@code BatonClient.withTimeout}. A graceful shutdown is exempt, because it waits for user code.
     */
    @ParameterizedTest
    @MethodSource("clientPackages")
    void otherCallsTakeNoDuration(String name) {
        assertThat(methods(name)
                        .filter(method ->
                                isInterruptible(method) || method.getName().endsWith("Async"))
                        .filter(method ->
                                Arrays.asList(method.getParameterTypes()).contains(Duration.class))
                        .filter(method -> !method.getName().equals("closeAsync"))
                        .filter(method -> !waitsWithTimeout(method))
                        .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName()))
                .isSubsetOf("WorkQueue.putAsync"); // takes the item's delay, not a timeout
    }

    /**
     * A method that waits for a condition must return a boolean. The exception is {@code ConfigStore.awaitApplied},
     * which returns the acknowledgments.
     */
    @ParameterizedTest
    @MethodSource("clientPackages")
    void aWaitForAConditionReturnsABoolean(String name) {
        assertThat(methods(name)
                        .filter(method -> method.getName().matches("await\\w*|leave")
                                && !method.getName().endsWith("Async"))
                        .filter(method -> method.getReturnType() != boolean.class)
                        .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName()))
                .isSubsetOf("ConfigStore.awaitApplied");
    }

    @ParameterizedTest
    @MethodSource("clientPackages")
    void oneHandlerCatchesEachTimeout(String name) {
        assertThat(types(name)
                        .filter(type -> type.getSimpleName().endsWith("TimeoutException"))
                        .filter(type -> !DeadlineExceededException.class.isAssignableFrom(type)))
                .isEmpty();
    }

    /** The name of a limit starts with "max", as in the JDK: {@code withMaxItems}, not {@code withItemsMax}. */
    @ParameterizedTest
    @MethodSource("clientPackages")
    void namesOfLimitsBeginWithMax(String name) {
        assertThat(methods(name).filter(method -> method.getName().matches(".*[a-z](Max|Min)(Async)?")))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void listenersAreAddedAndCalledInOneWay(String name) {
        List<String> wrong = new ArrayList<>();
        methods(name)
                .filter(method -> method.getReturnType() == ListenerRegistration.class)
                .filter(method -> !method.getName().matches("add(ConnectionState)?Listener")
                        && !method.getName().startsWith("addWatch"))
                .forEach(method -> wrong.add("is not called addListener: " + method));
        types(name)
                .filter(type -> type.isInterface() && type.getSimpleName().endsWith("Listener"))
                .flatMap(type -> Arrays.stream(type.getMethods()))
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !method.getName().startsWith("on"))
                .forEach(method -> wrong.add("does not begin with on: " + method));
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void optionsAreNotMadeByLongConstructors(String name) {
        List<String> wrong = new ArrayList<>();
        types(name)
                .filter(type -> OPTIONS.matcher(type.getSimpleName()).matches())
                .forEach(type -> {
                    for (Constructor<?> constructor : type.getConstructors()) {
                        if (constructor.getParameterCount() > OPTIONS_IN_CONSTRUCTOR_MAX) {
                            wrong.add(constructor.toString());
                        }
                    }
                });
        assertThat(wrong).isEmpty();
    }

    /** Options are obtained from {@code DEFAULT}, or from a factory method that takes the values without a default. */
    @ParameterizedTest
    @MethodSource("clientPackages")
    void optionsFollowOnePattern(String name) {
        List<String> wrong = new ArrayList<>();
        types(name).filter(type -> type.getSimpleName().endsWith("Options")).forEach(type -> {
            if (!Modifier.isFinal(type.getModifiers()) || type.getConstructors().length > 0) {
                wrong.add(type + " must be final and have no public constructor");
            }
            Arrays.stream(type.getDeclaredFields())
                    .filter(field -> !Modifier.isFinal(field.getModifiers()))
                    .forEach(field -> wrong.add(field + " must be final"));
            List<String> fields = Arrays.stream(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .map(field -> field.getType().getSimpleName())
                    .toList();
            if (Arrays.stream(type.getMethods())
                            .anyMatch(method -> method.getName().startsWith("with"))
                    && !fields.equals(List.of("Values"))) {
                wrong.add(type + " must keep its values in one private Values");
            }
            for (Method method : type.getMethods()) {
                boolean isStatic = Modifier.isStatic(method.getModifiers());
                if (isStatic
                        && method.getParameterCount() == 0
                        && method.getName().startsWith("default")) {
                    wrong.add(method + " must be the constant DEFAULT");
                }
                if (!isStatic
                        && (method.getReturnType() == type) != method.getName().startsWith("with")) {
                    wrong.add(method + ": a method must start with 'with' if and only if it returns a modified copy");
                }
            }
        });
        assertThat(wrong).isEmpty();
    }

    /**
     * Ignoring a future is usually a bug: code that ignores the future of a lock, for example, can never release that
     * lock.
     */
    @ParameterizedTest
    @MethodSource("packages")
    void compilersWarnIfAFutureIsIgnored(String name) {
        List<String> wrong = new ArrayList<>();
        for (JavaClass type : imported(name)) {
            if (isPublic(type.reflect()) && !isCallback(type.reflect())) {
                type.getMethods().stream()
                        .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
                        .filter(method -> method.getRawReturnType().isEquivalentTo(CompletableFuture.class))
                        .filter(method -> !method.isAnnotatedWith(CHECKED) && !type.isAnnotatedWith(CHECKED))
                        .forEach(method -> wrong.add(method.getFullName()));
            }
        }
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void whatIsThrownSaysSoByItsName(String name) {
        assertThat(types(name)
                        .filter(Throwable.class::isAssignableFrom)
                        .filter(type -> !type.getSimpleName().endsWith("Exception")
                                && !type.getSimpleName().endsWith("Error")))
                .isEmpty();
    }

    /** Returns whether users implement the type, in which case their code creates its futures. */
    private static boolean isCallback(Class<?> type) {
        return type.isInterface() && type.getSimpleName().matches(".*(Listener|Task|Handler|Provider|Resolver)");
    }

    private static Stream<Method> methods(String name) {
        return types(name)
                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .filter(method -> !method.isBridge() && !method.isSynthetic());
    }

    private static Stream<Class<?>> types(String name) {
        return imported(name).stream().map(JavaClass::reflect).filter(ApiConventionsTest::isPublic);
    }

    private static List<JavaClass> imported(String name) {
        assertThat(PRODUCT).as("types of " + name).containsKey(name);
        return PRODUCT.get(name);
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return Modifier.isPublic(type.getModifiers())
                && !type.isAnonymousClass()
                && !type.isSynthetic()
                && (outer == null || isPublic(outer));
    }
}
