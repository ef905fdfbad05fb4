package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.ServerErrorException;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ApiTest {
    private static final Map<Type, Type> UNBOXED =
            Map.of(Void.class, void.class, Boolean.class, boolean.class, Integer.class, int.class);

    @Test
    void eachOperationHasABlockingAndAnAsynchronousForm() {
        assertThat(operations(BlockingOperations.class)).isEqualTo(operations(BatonClient.class));
        assertThat(operations(BatonClient.class)).hasSizeGreaterThanOrEqualTo(27);
    }

    /** Returns the result type of each method signature. For a future, this is the type of its value. */
    private static Map<String, Type> operations(Class<?> type) {
        Map<String, Type> found = new TreeMap<>();
        for (Method method : type.getDeclaredMethods()) {
            boolean operation = type == BlockingOperations.class || method.getReturnType() == CompletableFuture.class;
            boolean own = method.getName().equals("closeAsync");
            if (Modifier.isPublic(method.getModifiers()) && operation && !own) {
                found.put(
                        method.getName().replaceFirst("Async$", "")
                                + Arrays.toString(method.getGenericParameterTypes()),
                        result(method));
            }
        }
        return found;
    }

    private static Type result(Method method) {
        Type type = method.getGenericReturnType();
        if (type instanceof ParameterizedType future && future.getRawType() == CompletableFuture.class) {
            Type content = future.getActualTypeArguments()[0];
            return UNBOXED.getOrDefault(content, content);
        }
        return type;
    }

    @Test
    void eachRequestOfAViewHasItsTimeout() {
        Duration brief = Duration.ofMillis(20);
        try (BatonClient client = BatonClient.connect(
                "127.0.0.1:1/app", ClientOptions.DEFAULT.withOperationTimeout(Duration.ofDays(1)))) {
            BatonClient view = client.withTimeout(brief).namespace("/x");
            assertThatThrownBy(() -> view.getData("/y")).isInstanceOf(DeadlineExceededException.class);
            assertThatThrownBy(() -> view.create("/y/z", null, CreateOptions.DEFAULT.withParents()))
                    .isInstanceOf(DeadlineExceededException.class);
            assertThatThrownBy(() -> view.transaction().check("/y").commit())
                    .isInstanceOf(DeadlineExceededException.class);
            view.close();
            assertThat(client.state().isFinal()).isFalse();
            assertThat(client.operationTimeout()).isEqualTo(Duration.ofDays(1));
            assertThat(view.toString()).contains("127.0.0.1:1/app/x");
            assertThatThrownBy(() -> client.withTimeout(Duration.ZERO)).hasMessageContaining("timeout");
        }
    }

    @Test
    void secretsAreNotPrinted() {
        ClientOptions options = ClientOptions.of("a:1").withAuth(AuthInfo.digest("user", "canary"));
        assertThat(options.toString()).doesNotContain("canary").contains("***");
        assertThat(AuthInfo.of("x", "canary".getBytes(java.nio.charset.StandardCharsets.UTF_8))
                        .toString())
                .doesNotContain("canary");
    }

    /** Also rules out apache/curator#1248, in which a session timeout overflowed in a conversion. */
    @Test
    void optionsAreCopiesAndRefuseWhatMakesNoSense() {
        ClientOptions base = ClientOptions.of("a:1/app");
        ClientOptions changed = base.withSessionTimeout(Duration.ofSeconds(3)).withAuth(AuthInfo.digest("u", "p"));
        assertThat(base.sessionTimeout()).isEqualTo(Duration.ofSeconds(20));
        assertThat(base.auth()).isEmpty();
        assertThat(changed.auth()).hasSize(1);
        assertThat(changed.chroot()).isEqualTo("/app");
        assertThatThrownBy(() -> base.withSessionTimeout(Duration.ofMillis(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("sessionTimeout")
                .hasMessageContaining("must be between 100ms and 24h");
        assertThatThrownBy(() -> base.withSessionTimeout(Duration.ofSeconds(Long.MAX_VALUE)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> base.withMaxInFlight(0)).hasMessageContaining("maxInFlight is 0");
        assertThatThrownBy(() -> base.withBackoff(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .hasMessageContaining("backoff max");
        assertThatThrownBy(() -> CreateOptions.DEFAULT.withAcl(List.of())).hasMessageContaining("Acl.OPEN");
        assertThatThrownBy(() -> CreateOptions.DEFAULT.withTtl(Duration.ofDays(99_999)))
                .hasMessageContaining("ttl");
    }

    @Test
    void whereNothingElseIsSaidPausesGrowFromFiftyMillisecondsToASecond() {
        ClientOptions options = ClientOptions.of("a:1");
        assertThat(options.minBackoff()).isEqualTo(Duration.ofMillis(50));
        assertThat(options.maxBackoff()).isEqualTo(Duration.ofSeconds(1));
        assertThat(options.readOnlyAllowed()).isFalse();
    }

    @Test
    void wrongArgumentsAreRefusedByTheCall() {
        try (BatonClient client = BatonClient.connect("127.0.0.1:1")) {
            assertThatThrownBy(() -> client.getDataAsync("x"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("invalid path 'x'");
            assertThatThrownBy(() -> client.createAsync("/x", null, CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL)))
                    .hasMessageContaining("needs a ttl");
            assertThatThrownBy(() -> client.createAsync("/x/", null)).hasMessageContaining("ends with '/'");
            assertThatThrownBy(() -> client.transaction().create("/x", null, CreateOptions.DEFAULT.withParents()))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void everyServerCodeBecomesAnException() {
        ErrorContext context = new ErrorContext("getData", "/x", 7);
        for (ErrorCode code : ErrorCode.values()) {
            ServerErrorException error = ServerErrorException.of(code, context);
            assertThat(error.code()).isEqualTo(code);
            assertThat(error).hasMessageContaining("getData /x");
            assertThat(error.opIndex()).isEqualTo(ServerErrorException.NO_INDEX);
        }
    }
}
