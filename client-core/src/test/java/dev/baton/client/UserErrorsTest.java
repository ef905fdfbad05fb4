package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.error.BatonException;
import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.session.ReplyHeader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that when user code throws an {@link Error} inside the client, no caller hangs and the client keeps working.
 */
@Timeout(120)
class UserErrorsTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    private static Error error() {
        return new NoClassDefFoundError("thrown by the test");
    }

    private static ClientOptions options(FakeServer server) {
        return ClientOptions.of(server.address()).withOperationTimeout(SECONDS_30);
    }

    @Test
    void ofAnObserverIsLoggedAndChangesNothing() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        RequestListener listener = new RequestListener() {
            @Override
            public Pending onStart(String operation, @Nullable String path) {
                if (asked.incrementAndGet() == 1) {
                    throw error();
                }
                return failure -> {
                    asked.incrementAndGet();
                    throw error();
                };
            }

            @Override
            public void onEnd(String operation, @Nullable String path, long nanos, @Nullable BatonException failure) {
                throw error();
            }
        };
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(options(server).withRequestListener(listener))) {
            assertThat(client.getDataAsync("/a").get(30, TimeUnit.SECONDS).data())
                    .hasSize(3);
            assertThat(client.getDataAsync("/b").get(30, TimeUnit.SECONDS).data())
                    .hasSize(3);
            assertThat(asked).as("both calls, and the end of the second").hasValue(3);
        }
    }

    @Test
    void ofANameResolverIsAFailedAttempt() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        NameResolver resolver = host -> {
            if (asked.incrementAndGet() == 1) {
                throw error();
            }
            return NameResolver.PLATFORM.addressesOf("127.0.0.1");
        };
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(ClientOptions.of("somewhere:" + server.port())
                        .withConnectTimeout(Duration.ofSeconds(100))
                        .withNameResolver(resolver))) {
            assertThat(client.getDataAsync("/a").get(30, TimeUnit.SECONDS).data())
                    .hasSize(3);
            assertThat(asked).hasValueGreaterThan(1);
        }
    }

    /** An error from the ACL provider fails the call, even if it is thrown only for a missing parent. */
    @Test
    void ofAProviderOfAclsIsTheResultOfTheCall() {
        AclProvider acls = path -> {
            if (path.equals("/throwing")) {
                throw error();
            }
            return path.equals("/empty") ? List.of() : Acl.OPEN;
        };
        FakeServer.Script nothingThere = connection -> {
            connection.handshake();
            while (true) {
                WireReader request = connection.readFrame();
                connection.send(new ReplyHeader(request.readInt(), 1, ErrorCode.NO_NODE.code()));
            }
        };
        CreateOptions withParents = CreateOptions.DEFAULT.withParents();
        try (FakeServer server = new FakeServer(nothingThere);
                BatonClient client = BatonClient.connect(options(server).withAclProvider(acls))) {
            for (String parent : List.of("/throwing", "/empty")) {
                for (CompletableFuture<?> call : List.of(
                        client.createAsync(parent, null),
                        client.createAsync(parent + "/child", null, withParents),
                        client.transaction().create(parent, null).commitAsync())) {
                    assertThatThrownBy(() -> call.get(10, TimeUnit.SECONDS))
                            .cause()
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining(parent);
                }
                assertThatThrownBy(() -> client.create(parent, null))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(parent);
            }
        }
    }
}
