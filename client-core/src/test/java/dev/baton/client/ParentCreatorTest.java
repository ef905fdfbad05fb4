package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ParentCreatorTest {
    private final Set<String> nodes = new HashSet<>(Set.of("/"));
    private final List<String> asked = new ArrayList<>();

    private CompletableFuture<CreateResult> create(String path, byte[] data, CreateOptions options) {
        asked.add(path + " " + options.mode());
        if (nodes.contains(path)) {
            return refused(ErrorCode.NODE_EXISTS, path);
        }
        if (!nodes.contains(ZnodePath.parent(path))) {
            return refused(ErrorCode.NO_NODE, path);
        }
        nodes.add(path);
        return CompletableFuture.completedFuture(new CreateResult(path, FakeServer.STAT));
    }

    private static CompletableFuture<CreateResult> refused(ErrorCode code, String path) {
        return CompletableFuture.failedFuture(ServerErrorException.of(code, new ErrorContext("create", path, 1)));
    }

    @FunctionalInterface
    private interface Creator {
        CompletableFuture<CreateResult> create(String path, byte[] data, CreateOptions options);
    }

    private ParentCreator.Requests requests(Creator creator) {
        return new ParentCreator.Requests() {
            @Override
            public CompletableFuture<CreateResult> createOnce(String path, byte[] data, CreateOptions options) {
                return creator.create(path, data, options);
            }

            @Override
            public boolean containsRoot(String path) {
                return false;
            }

            @Override
            public CompletableFuture<Optional<Stat>> existsOnServer(String path) {
                return CompletableFuture.completedFuture(
                        nodes.contains(path) ? Optional.of(FakeServer.STAT) : Optional.empty());
            }
        };
    }

    private CompletableFuture<CreateResult> run(String path) {
        return new ParentCreator(
                        requests(this::create),
                        path,
                        null,
                        CreateOptions.of(CreateMode.EPHEMERAL).withParents())
                .run();
    }

    @Test
    void asksOnceWhenTheParentIsThere() {
        assertThat(run("/x").join().path()).isEqualTo("/x");
        assertThat(asked).containsExactly("/x EPHEMERAL");
    }

    @Test
    void makesMissingParentsAsContainersFromTheTop() {
        assertThat(run("/a/b/c").join().path()).isEqualTo("/a/b/c");
        assertThat(asked)
                .containsExactly(
                        "/a/b/c EPHEMERAL", "/a/b CONTAINER", "/a CONTAINER", "/a/b CONTAINER", "/a/b/c EPHEMERAL");
    }

    @Test
    void makesAParentAgainThatVanishedInBetween() {
        CompletableFuture<CreateResult> result = new ParentCreator(
                        requests((path, data, options) -> {
                            CompletableFuture<CreateResult> answer = create(path, data, options);
                            if (asked.size() == 2) {
                                nodes.remove("/a");
                            }
                            return answer;
                        }),
                        "/a/b",
                        null,
                        CreateOptions.DEFAULT)
                .run();
        assertThat(result.join().path()).isEqualTo("/a/b");
        assertThat(asked).hasSize(5);
    }

    @Test
    void givesUpOnAParentThatAlwaysVanishes() {
        CompletableFuture<CreateResult> result = new ParentCreator(
                        requests((path, data, options) -> path.equals("/a")
                                ? CompletableFuture.completedFuture(new CreateResult(path, FakeServer.STAT))
                                : refused(ErrorCode.NO_NODE, path)),
                        "/a/b",
                        null,
                        CreateOptions.DEFAULT)
                .run();
        assertThatThrownBy(result::join).hasCauseInstanceOf(NoNodeException.class);
    }

    @Test
    void passesOnWhatForbidsAParent() {
        CompletableFuture<CreateResult> result = new ParentCreator(
                        requests((path, data, options) ->
                                refused(path.equals("/a/b") ? ErrorCode.NO_NODE : ErrorCode.NO_AUTH, path)),
                        "/a/b",
                        null,
                        CreateOptions.DEFAULT)
                .run();
        assertThatThrownBy(result::join).hasCauseInstanceOf(NoAuthException.class);
    }

    /**
     * An existing parent must not require the permission to create it, although a server checks that permission before
     * it checks whether the znode exists.
     */
    @Test
    void anExistingParentNeedsNoRightToCreateIt() {
        nodes.add("/a");
        CompletableFuture<?> result = new ParentCreator(
                        requests((path, data, options) -> refused(ErrorCode.NO_AUTH, path)),
                        "/a",
                        null,
                        CreateOptions.DEFAULT)
                .ensureExists();
        assertThat(result).isCompleted();
    }
}
