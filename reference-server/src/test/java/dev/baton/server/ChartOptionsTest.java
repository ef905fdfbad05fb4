package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.storage.StorageException;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.SetAcl;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the options that the Helm chart relies on. Members start and stop in the order that a StatefulSet uses. */
@Timeout(300)
class ChartOptionsTest {
    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;

    @BeforeEach
    void create() {
        ensemble = new ChangingEnsemble(dir);
    }

    @AfterEach
    void close() {
        ensemble.close();
    }

    private static long[] ids(int first, int last) {
        return LongStream.rangeClosed(first, last).toArray();
    }

    private void start(int size, long... ids) {
        for (long id : ids) {
            ensemble.start(
                    id,
                    ensemble.list(ids(1, size)),
                    options -> options.with(OptionTable.MEMBERSHIP_OWNER, "helm")
                            .with(OptionTable.MOVE_LEADER_ON_STOP, true)
                            .with(OptionTable.PROTECT_ROOT, true)
                            .with(AdminOptions.ENABLED, true)
                            .with(AdminOptions.PORT, 0));
        }
    }

    private void install(int size) {
        start(size, ids(1, size));
        ensemble.awaitServing(ids(1, size));
        ensemble.create(1, "/written");
    }

    /** Adds or removes the last members, and then restarts the others from the highest id down. */
    private void resize(int from, int to) {
        start(to, ids(from + 1, to));
        ensemble.stop(ids(to + 1, from));
        for (int id = Math.min(from, to); id >= 1; id--) {
            if (to > from) {
                ensemble.awaitServing(ids(1, to));
            }
            ensemble.stop(id);
            start(to, id);
            ensemble.awaitServing(ids(1, to));
        }
    }

    private void assertRefusesToJoin(int size, long id) throws Exception {
        start(size, id);
        assertThat(ensemble.server(id).terminated().get(60, TimeUnit.SECONDS))
                .isEqualTo("unsafe change of the number of members");
        // Stopping the member waits until it has released its data directory, even if it is already shutting down on
        // its own.
        ensemble.stop(id);
    }

    @Test
    @Tag("extended")
    void growsAndShrinksAlsoOntoOldVolumes() {
        install(3);
        resize(3, 5);
        ensemble.create(5, "/five");
        resize(5, 3);
        ensemble.create(1, "/three");
        resize(3, 5);
        assertThat(ensemble.children(5)).containsExactly("five", "three", "written");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("extended")
    void rollsBackAHalfFinishedGrowth(int restarted) {
        install(3);
        start(5, 4, 5);
        for (int id = 3; id > 3 - restarted; id--) {
            ensemble.awaitServing(ids(1, 5));
            ensemble.stop(id);
            start(5, id);
        }
        ensemble.awaitServing(ids(1, 5));
        ensemble.create(5, "/halfway");
        resize(5, 3);
        assertThat(ensemble.children(1)).containsExactly("halfway", "written");
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 7"})
    void aNewMemberRefusesToGrowTooFast(int from, int to) throws Exception {
        install(from);
        // Kubernetes restarts the container, whose volume now contains the member list.
        for (int attempt = 0; attempt < 2; attempt++) {
            assertRefusesToJoin(to, to);
        }
        assertThat(ensemble.children(1)).containsExactly("written");
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 7", "3, 1", "5, 1"})
    @Tag("extended")
    void anOldMemberRefusesAStepThatIsTooLargeAndCanGoBack(int from, int to) {
        install(from);
        ensemble.stop(ids(1, from));
        assertThatThrownBy(() -> start(to, 1))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("from " + from + " to " + to, "helm rollback", "members=" + from);
        start(from, ids(1, from));
        assertThat(ensemble.children(1)).containsExactly("written");
    }

    @Test
    void emptyMembersWaitForAllOthers() {
        start(3, 2, 3);
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest ready = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ensemble.server(3).adminPort() + "/health/ready"))
                .build();
        await().atMost(ChangingEnsemble.LIMIT)
                .untilAsserted(() -> assertThat(http.send(ready, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .contains("for member 1, and there is no time limit", "only when all members are running"));
        start(3, 1);
        ensemble.awaitServing(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void clientsCanUseTheRootButNotAdministerIt(int size) throws IOException {
        if (size == 0) {
            ensemble.startAlone(1, options -> options.with(OptionTable.PROTECT_ROOT, true));
        } else {
            start(size, ids(1, size));
        }
        try (RawClient client = ensemble.connect(1)) {
            assertThat(client.call(new SetAcl.Request("/", Acl.OPEN, -1))
                            .header()
                            .err())
                    .isEqualTo(ErrorCode.NO_AUTH.code());
            assertThat(GetAcl.Response.read(client.call(new GetAcl.Request("/")).body())
                            .acl())
                    .containsExactly(new Acl(Perms.ALL & ~Perms.ADMIN, AclId.ANYONE));
        }
        ensemble.create(1, "/kafka");
    }

    private ServerOptions load(String... lines) throws IOException {
        return ConfigLoader.load(Files.write(dir.resolve("zoo.cfg"), List.of(lines)), new Properties(), true)
                .options();
    }

    @Test
    void secretsComeFromFiles() throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), "0123456789abcdef\n");
        Path password = Files.writeString(dir.resolve("password"), "secret\n");
        ServerOptions options =
                load("sessionSecretPath=" + secret, "DigestAuthenticationProvider.superPasswordPath=" + password);
        assertThat(options.get(OptionTable.SESSION_SECRET)).isEqualTo("0123456789abcdef");
        assertThat(options.get(OptionTable.SUPER_DIGEST)).isEqualTo("super:lK75jTNcA+U9vtVEw5vB51mj/w4=");

        assertThatThrownBy(() -> load("sessionSecretPath=" + password))
                .hasMessage("Option sessionSecretPath: file " + password + " must contain at least 16 bytes.");
        assertThatThrownBy(() -> load("sessionSecretPath=" + dir.resolve("missing")))
                .hasMessageContaining("cannot be read");
        Files.writeString(password, "\n");
        assertThatThrownBy(() -> load("DigestAuthenticationProvider.superPasswordPath=" + password))
                .hasMessageEndingWith("is empty.");
    }

    @Test
    void reconfigurationIsRefused() {
        assertThatThrownBy(() -> load("membershipOwner=helm", "reconfigEnabled=true"))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("the chart's value 'members'");
    }
}
