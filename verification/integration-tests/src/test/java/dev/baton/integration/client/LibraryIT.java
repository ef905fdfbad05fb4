package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ConsistencyToken;
import dev.baton.client.CreateOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.integration.harness.Pairing;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerUnderTest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the client's methods on both servers. */
@Timeout(180)
@ExtendWith(ServerLogs.class)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.baton.integration.harness.Pairing#ofBaton")
class LibraryIT {
    @Parameter
    Pairing pairing;

    private ServerUnderTest server;
    private BatonClient client;
    private BatonClient calls;
    private String root;

    @BeforeEach
    void open() throws InterruptedException {
        server = pairing.server();
        client = BatonClient.connect(server.connectString());
        calls = client;
        root = "/library-" + UUID.randomUUID();
        calls.create(root, null);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void createsMissingParents() throws InterruptedException {
        client.create(root + "/a/b/c", null, CreateOptions.DEFAULT.withParents());
        assertThat(client.getChildren(root + "/a/b").names()).containsExactly("c");
    }

    @Test
    void deletesAZnodeWithAllDescendants() throws InterruptedException {
        List<CompletableFuture<?>> made = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            made.add(client.createAsync(root + "/" + i, null));
            for (int j = 0; j < 40; j++) {
                made.add(client.createAsync(root + "/" + i + "/" + j, null));
            }
        }
        made.forEach(CompletableFuture::join);
        client.delete(root, DeleteOptions.DEFAULT.withChildren());
        assertThat(calls.exists(root)).isEmpty();
        client.delete(root, DeleteOptions.DEFAULT.withChildren());
    }

    @Test
    void twoClientsCanDeleteTheSameSubtree() throws InterruptedException {
        for (int i = 0; i < 300; i++) {
            calls.create(root + "/" + i, null);
        }
        try (BatonClient other = BatonClient.connect(server.connectString())) {
            CompletableFuture<Void> one = client.deleteAsync(root, DeleteOptions.DEFAULT.withChildren());
            CompletableFuture<Void> two = other.deleteAsync(root, DeleteOptions.DEFAULT.withChildren());
            one.join();
            two.join();
        }
        assertThat(calls.exists(root)).isEmpty();
    }

    @Test
    void createReplacesTheDataOfAnExistingZnodeIfAsked() throws InterruptedException {
        CreateOptions orSetData = CreateOptions.DEFAULT.withParents().withOverwrite();
        assertThat(client.create(root + "/p/q", new byte[] {1}, orSetData)
                        .stat()
                        .version())
                .isZero();
        assertThat(client.create(root + "/p/q", new byte[] {2}, orSetData)
                        .stat()
                        .version())
                .isEqualTo(1);
        assertThat(calls.getData(root + "/p/q").data()).containsExactly(2);
    }

    @Test
    void aTokenCarriesWhatOneClientHasSeenToAnother() throws InterruptedException {
        try (BatonClient other = BatonClient.connect(server.connectString())) {
            for (int i = 0; i < 50; i++) {
                calls.setData(root, new byte[] {(byte) i});
                String header = ConsistencyToken.of(client).toString();
                byte[] seen = ConsistencyToken.parse(header)
                        .readAtLeastAsync(other, () -> other.getDataAsync(root))
                        .join()
                        .data();
                assertThat(seen).containsExactly(i);
            }
            assertThat(ConsistencyToken.readLinearizableAsync(other, () -> other.getDataAsync(root))
                            .join()
                            .data())
                    .containsExactly(49);
        }
        assertThatThrownBy(() -> ConsistencyToken.parse("42")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ConsistencyToken.parse("baton1-zz")).isInstanceOf(IllegalArgumentException.class);
    }
}
