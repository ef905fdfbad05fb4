package dev.baton.conformance.architecture;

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
    /** Methods that return futures for events. They start nothing, so their names have no ending. */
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

    /** Further methods that wait for other participants. */
    private static final Pattern WAITING_VARIANTS =
            Pattern.compile("await\\w+|withLock|tryAcquire|poll|next|run|drain");

    /** Types that users build. Results are records with public constructors. */
    private static final Pattern OPTIONS =
            Pattern.compile("\\w+(Options|Spec|Plan|Update)|LockOwner|ServiceInstance|HealthCheck");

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
    void eachAsynchronousMethodHasABlockingTwinThatCanBeInterrupted(String name) {
        List<String> wrong = new ArrayList<>();
        methods(name).filter(method -> method.getName().endsWith("Async")).forEach(method -> {
            String plain = method.getName().substring(0, method.getName().length() - "Async".length());
            Optional<Method> twin = Arrays.stream(method.getDeclaringClass().getMethods())
                    .filter(other -> other.getName().equals(plain) && haveSameParameters(other, method))
                    .findFirst();
            if (twin.isEmpty()) {
                wrong.add("has no blocking twin: " + method);
            } else if (!isInterruptible(twin.get()) && !plain.equals("close") && !plain.equals("release")) {
                wrong.add("does not throw InterruptedException: " + twin.get());
            }
        });
        assertThat(wrong).isEmpty();
    }

    /** Compares parameters. The user's function returns a future in the asynchronous method, so its type can differ. */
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

    /** Returns whether a method declares InterruptedException, or throws what the user's function throws. */
    private static boolean isInterruptible(Method method) {
        return Arrays.stream(method.getExceptionTypes())
                .anyMatch(type -> type.isAssignableFrom(InterruptedException.class));
    }

    /** The JDK prescribes the methods of a {@link Lock}. */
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

    /** A request ends after the timeout of its client, see {@code BatonClient.withTimeout}. */
    @ParameterizedTest
    @MethodSource("clientPackages")
    void otherCallsTakeNoDuration(String name) {
        assertThat(methods(name)
                        .filter(method ->
                                isInterruptible(method) || method.getName().endsWith("Async"))
                        .filter(method ->
                                Arrays.asList(method.getParameterTypes()).contains(Duration.class))
                        .filter(method -> !WAITING.contains(method.getName().replace("Async", "")))
                        .filter(method -> !WAITING_VARIANTS
                                .matcher(method.getName().replace("Async", ""))
                                .matches()))
                .isEmpty();
    }

    /** A cyclic barrier returns the number of the phase, as that of the JDK, and a roll-out its acknowledgements. */
    @ParameterizedTest
    @MethodSource("clientPackages")
    void aWaitForAConditionReturnsABoolean(String name) {
        assertThat(methods(name)
                        .filter(method -> method.getName().matches("await\\w*|leave")
                                && !method.getName().endsWith("Async"))
                        .filter(method -> method.getReturnType() != boolean.class)
                        .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName()))
                .isSubsetOf("DistributedCyclicBarrier.await", "ConfigStore.awaitApplied");
    }

    @ParameterizedTest
    @MethodSource("clientPackages")
    void oneHandlerCatchesEachTimeout(String name) {
        assertThat(types(name)
                        .filter(type -> type.getSimpleName().endsWith("TimeoutException"))
                        .filter(type -> !DeadlineExceededException.class.isAssignableFrom(type)))
                .isEmpty();
    }

    /** A limit begins with "max", as in the JDK: {@code withMaxItems}, not {@code withMaxItems}. */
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

    /** Options begin with {@code DEFAULT}, or with a factory for the values that have no default. */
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
                    wrong.add(method + ": exactly the methods that return a changed copy begin with 'with'");
                }
            }
        });
        assertThat(wrong).isEmpty();
    }

    /** For example, code that ignores the future of a lock can never release that lock. */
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

    /** Returns whether users implement the type. Then their code creates its futures. */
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
