package dev.baton.integration.harness;

import static org.awaitility.Awaitility.await;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.client.ReadBatch;
import dev.baton.client.ReadResult;
import dev.baton.client.Reconfiguration;
import dev.baton.client.Transaction;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.Watcher;
import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.ClientInfo;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.data.WatcherType;
import dev.baton.wire.op.Check;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Adapts Baton's client to {@link ClientUnderTest}. */
final class BatonClientAdapter implements ClientUnderTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The maximum frame size. After long runs, a znode has more children than the default limit allows. */
    private static final int FRAME_BYTES_MAX = 1 << 28;

    private final BatonClient client;
    private final CountDownLatch lost = new CountDownLatch(1);

    BatonClientAdapter(String connectString, int timeoutMillis) {
        client = BatonClient.connect(ClientOptions.of(connectString)
                .withSessionTimeout(Duration.ofMillis(timeoutMillis))
                .withOperationTimeout(Duration.ofSeconds(40))
                .withMaxFrameBytes(FRAME_BYTES_MAX));
        client.addConnectionStateListener(change -> {
            if (change.state() == ConnectionState.LOST) {
                lost.countDown();
            }
        });
    }

    private static <T> T join(CompletableFuture<T> future) {
        try {
            return future.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw translated(e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException("no answer within " + LIMIT, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static RuntimeException translated(Throwable cause) {
        if (cause instanceof ServerErrorException refused) {
            return new OperationRefusedException(refused.code(), refused);
        }
        if (cause instanceof SessionExpiredException) {
            return new OperationRefusedException(ErrorCode.SESSION_EXPIRED, cause);
        }
        if (cause instanceof AuthFailedException) {
            return new OperationRefusedException(ErrorCode.AUTH_FAILED, cause);
        }
        if (cause instanceof BatonException) {
            return new OperationRefusedException(ErrorCode.CONNECTION_LOSS, cause);
        }
        return new IllegalStateException("a future failed with something other than a BatonException", cause);
    }

    @Override
    public Created create(String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl, long ttlMillis) {
        var created = join(client.createAsync(path, data, createOptions(mode, acl, ttlMillis)));
        return new Created(created.path(), created.stat());
    }

    private static CreateOptions createOptions(CreateMode mode, List<Acl> acl, long ttlMillis) {
        CreateOptions options = CreateOptions.of(mode).withAcl(acl);
        return ttlMillis >= 0 ? options.withTtl(Duration.ofMillis(ttlMillis)) : options;
    }

    @Override
    public void delete(String path, int version) {
        join(client.deleteAsync(path, DeleteOptions.DEFAULT.withVersion(version)));
    }

    @Override
    public Optional<Stat> exists(String path, @Nullable WatchProbe watch) {
        return join(client.existsAsync(path, watcherOrNull(watch)));
    }

    @Override
    public Data getData(String path, @Nullable WatchProbe watch) {
        var node = join(client.getDataAsync(path, watcherOrNull(watch)));
        return new Data(node.data(), node.stat());
    }

    @Override
    public Stat setData(String path, byte @Nullable [] data, int version) {
        return join(client.setDataAsync(path, data, version));
    }

    @Override
    public Children getChildren(String path, @Nullable WatchProbe watch) {
        var children = join(client.getChildrenAsync(path, watcherOrNull(watch)));
        return new Children(children.names(), children.stat());
    }

    @Override
    public Access getAcl(String path) {
        var acl = join(client.getAclAsync(path));
        return new Access(acl.acl(), acl.stat());
    }

    @Override
    public Stat setAcl(String path, List<Acl> acl, int version) {
        return join(client.setAclAsync(path, acl, version));
    }

    @Override
    public void sync(String path) {
        join(client.syncAsync(path));
    }

    @Override
    public List<MultiResult> multi(List<OpRequest> ops) {
        Transaction transaction = client.transaction();
        for (OpRequest op : ops) {
            transaction = plus(transaction, op);
        }
        try {
            TransactionResult done = join(transaction.commitAsync());
            return IntStream.range(0, done.size())
                    .mapToObj(i -> result(ops.get(i), done, i))
                    .toList();
        } catch (OperationRefusedException e) {
            if (e.getCause() instanceof ServerErrorException refused
                    && refused.opIndex() != ServerErrorException.NO_INDEX) {
                return failed(ops.size(), refused);
            }
            throw e;
        }
    }

    /** Rebuilds the protocol-level results of a failed multi from the library's exception. */
    private static List<MultiResult> failed(int count, ServerErrorException refused) {
        List<MultiResult> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ErrorCode code = i < refused.opIndex()
                    ? ErrorCode.OK
                    : i == refused.opIndex() ? refused.code() : ErrorCode.RUNTIME_INCONSISTENCY;
            results.add(MultiResult.error(code.code()));
        }
        return results;
    }

    private static Transaction plus(Transaction transaction, OpRequest op) {
        if (op instanceof CreateRequest create) {
            CreateMode mode = CreateMode.ofFlag(create.flags());
            return transaction.create(
                    create.path(), create.data(), createOptions(mode, create.acl(), create.ttlMillis()));
        }
        if (op instanceof Delete.Request delete) {
            return transaction.delete(delete.path(), delete.version());
        }
        if (op instanceof SetData.Request set) {
            return transaction.setData(set.path(), set.data(), set.version());
        }
        if (op instanceof Check.Request check) {
            return transaction.check(check.path(), check.version());
        }
        throw new IllegalArgumentException("not allowed in a multi: " + op);
    }

    private static MultiResult result(OpRequest op, TransactionResult done, int index) {
        if (op instanceof CreateRequest) {
            var created = done.created(index);
            return MultiResult.success(OpCode.CREATE2, new Create2.Response(created.path(), created.stat()));
        }
        if (op instanceof SetData.Request) {
            return MultiResult.success(OpCode.SET_DATA, new SetData.Response(done.stat(index)));
        }
        return MultiResult.success(op instanceof Delete.Request ? OpCode.DELETE : OpCode.CHECK, EmptyResponse.INSTANCE);
    }

    @Override
    public List<MultiResult> multiRead(List<OpRequest> ops) {
        ReadBatch reads = ReadBatch.EMPTY;
        for (OpRequest op : ops) {
            reads = op instanceof GetData.Request get
                    ? reads.getData(get.path())
                    : reads.getChildren(((GetChildren.Request) op).path());
        }
        return join(client.multiReadAsync(reads)).stream()
                .map(BatonClientAdapter::result)
                .toList();
    }

    private static MultiResult result(ReadResult result) {
        if (result instanceof ReadResult.Data data) {
            return MultiResult.success(
                    OpCode.GET_DATA,
                    new GetData.Response(data.node().data(), data.node().stat()));
        }
        if (result instanceof ReadResult.ChildNames children) {
            return MultiResult.success(OpCode.GET_CHILDREN, new GetChildren.Response(children.names()));
        }
        return MultiResult.error(((ReadResult.Failed) result).error().code().code());
    }

    @Override
    public List<String> getEphemerals(String prefix) {
        return join(client.getEphemeralsAsync(prefix));
    }

    @Override
    public int countDescendants(String path) {
        return join(client.countDescendantsAsync(path));
    }

    @Override
    public List<ClientInfo> whoAmI() {
        return join(client.whoAmIAsync());
    }

    @Override
    public void addAuth(String scheme, String auth) {
        join(client.addAuthAsync(AuthInfo.of(scheme, auth.getBytes(StandardCharsets.UTF_8))));
    }

    @Override
    public void addWatch(String path, AddWatchMode mode, WatchProbe watch) {
        join(client.addWatchAsync(path, mode, watcher(watch)));
    }

    @Override
    public void removeWatches(String path, WatcherType type) {
        join(client.removeWatchesAsync(path, type));
    }

    @Override
    public void reconfig(String joining) {
        join(client.reconfigAsync(Reconfiguration.ofJoining(joining)));
    }

    @Override
    public long sessionId() {
        return client.sessionId();
    }

    @Override
    public int negotiatedTimeoutMillis() {
        return (int) client.sessionTimeout().toMillis();
    }

    @Override
    public void awaitConnected() {
        await("Baton's client to connect")
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> client.state() == ConnectionState.CONNECTED);
    }

    @Override
    public void awaitSessionLost() {
        try {
            if (!lost.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("session not lost within " + LIMIT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private static @Nullable Watcher watcherOrNull(@Nullable WatchProbe probe) {
        return probe == null ? null : watcher(probe);
    }

    private static Watcher watcher(WatchProbe probe) {
        return new ProbeWatcher(probe);
    }

    /**
     * A watcher that is equal to every other watcher with the same probe, so that a library that keeps watchers in sets
     * calls the probe only once.
     */
    private record ProbeWatcher(WatchProbe probe) implements Watcher {
        @Override
        public void onEvent(dev.baton.client.event.WatchedEvent event) {
            probe.tell(event.type(), event.path());
        }
    }
}
