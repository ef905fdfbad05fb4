package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.options.AdminOptions;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ZnodeCommandsTest {
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final String PRIVATE = "private";

    /** The digest of {@code user:password}. */
    private static final AclId USER = new AclId("digest", "user:tpUq/4Pn5A64fVZyQ0gOJ8ZWqkY=");

    @TempDir
    private Path dir;

    private BatonServer server;
    private RawClient client;
    private int port;

    @BeforeEach
    void start() throws IOException {
        server = BatonServer.start(
                TestServers.options(dir).with(AdminOptions.ENABLED, true).with(AdminOptions.PORT, 0));
        port = server.adminPort();
        client = RawClient.session(server.clientPort());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    private void create(String path, String data, List<Acl> acl, int mode) throws IOException {
        byte[] bytes = data.getBytes(StandardCharsets.UTF_8);
        assertThat(client.call(new Create.Request(path, bytes, acl, mode))
                        .header()
                        .err())
                .isZero();
    }

    @Test
    void showsAZnodeWithItsChildren() throws IOException {
        create("/a", "hello", Acl.OPEN, 0);
        create("/a/z", "", Acl.OPEN, 0);
        create("/a/b", "", Acl.OPEN, 1);
        JsonNode node = HttpCalls.get(port, "/commands/znode?path=/a").json();
        assertThat(node.get("data").binaryValue()).asString().isEqualTo("hello");
        assertThat(node.get("children").findValuesAsText("name")).containsExactly("b", "z");
        assertThat(node.get("children").get(0).get("ephemeral").asBoolean()).isTrue();
        assertThat(node.get("child_count").asInt()).isEqualTo(2);
        assertThat(HttpCalls.get(port, "/commands/znode?path=/a&children=false")
                        .json()
                        .get("children")
                        .isNull())
                .isTrue();
        assertThat(HttpCalls.get(port, "/commands/znode?path=/missing").status())
                .isEqualTo(404);
        assertThat(HttpCalls.get(port, "/commands/znode").status()).isEqualTo(400);
    }

    /**
     * A long list of children is returned in pages, because building it all at once would block the server for too
     * long.
     */
    @Test
    void aLongListOfChildrenComesInParts() throws IOException {
        create("/a", "", Acl.OPEN, 0);
        List<OpRequest> children = IntStream.range(0, 20_001)
                .<OpRequest>mapToObj(i -> new Create.Request("/a/" + i, new byte[0], Acl.OPEN, 0))
                .toList();
        for (int i = 0; i < children.size(); i += 5_000) {
            List<OpRequest> some = children.subList(i, Math.min(i + 5_000, children.size()));
            assertThat(client.call(new Multi.Request(some)).header().err()).isZero();
        }
        JsonNode first = HttpCalls.get(port, "/commands/znode?path=/a").json();
        JsonNode second =
                HttpCalls.get(port, "/commands/znode?path=/a&skip=20000").json();
        assertThat(first.get("children")).hasSize(20_000);
        assertThat(first.get("children_left").asInt()).isEqualTo(1);
        assertThat(second.get("children")).hasSize(1);
        assertThat(second.get("children_left").asInt()).isZero();
        Set<String> names = new HashSet<>(first.get("children").findValuesAsText("name"));
        names.addAll(second.get("children").findValuesAsText("name"));
        assertThat(names).hasSize(children.size());
        assertThat(HttpCalls.get(port, "/commands/znode?path=/a&skip=-1").status())
                .isEqualTo(400);
    }

    @Test
    void anAclHidesItsZnodeFromOperatorsToo() throws IOException {
        create("/secret", PRIVATE, List.of(new Acl(31, USER)), 0);
        assertThat(HttpCalls.get(port, "/commands/znode?path=/secret").status()).isEqualTo(403);
        HttpCalls.Reply right =
                HttpCalls.get(port, "/commands/znode?path=/secret", "Authorization: digest user:password");
        assertThat(right.json().get("data").binaryValue()).asString().isEqualTo(PRIVATE);
        assertThat(HttpCalls.get(port, "/commands/znode?path=/secret", "Authorization: digest user:wrong")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void listsTheParticipantsOfALockInTheirOrder() throws IOException {
        create("/lock", "", Acl.OPEN, 0);
        create("/lock/b-lock-", "first", Acl.OPEN, EPHEMERAL_SEQUENTIAL);
        create("/lock/a-lock-", PRIVATE, List.of(new Acl(31, USER)), EPHEMERAL_SEQUENTIAL);
        create("/lock/no-participant", "", Acl.OPEN, 1);
        JsonNode locks = HttpCalls.get(port, "/commands/locks").json().get("locks");
        assertThat(locks).hasSize(1);
        assertThat(locks.get(0).get("path").asText()).isEqualTo("/lock");
        JsonNode participants = locks.get(0).get("participants");
        assertThat(participants.findValuesAsText("name")).containsExactly("b-lock-0000000000", "a-lock-0000000001");
        assertThat(participants.get(0).get("data").binaryValue()).asString().isEqualTo("first");
        assertThat(participants.get(1).get("data").isNull()).isTrue();
    }

    /** Anyone who can connect may list the locks, so the response must fit in memory. */
    @Test
    void theAnswerAboutLocksHasLittleData() throws IOException {
        create("/lock", "", Acl.OPEN, 0);
        for (int i = 0; i < 6; i++) {
            create("/lock/a-lock-", "x".repeat(900_000), Acl.OPEN, EPHEMERAL_SEQUENTIAL);
        }
        JsonNode participants = HttpCalls.get(port, "/commands/locks")
                .json()
                .get("locks")
                .get(0)
                .get("participants");
        assertThat(participants).hasSize(6);
        assertThat(participants.findValues("data")).filteredOn(JsonNode::isNull).hasSize(2);
    }
}
