package dev.baton.integration.harness;

import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.ClientInfo;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.data.WatcherType;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpRequest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client library's operations in protocol terms, so that one suite can test both libraries. All methods block.
 *
 * <p>If the server rejects an operation, the method throws an {@link OperationRefusedException}. If the library itself
 * rejects an argument, the exception has the code BAD_ARGUMENTS.
 */
public interface ClientUnderTest extends AutoCloseable {
    /** The path and the stat of a new znode. */
    record Created(String path, Stat stat) {}

    /** The data and the stat of a znode. */
    record Data(byte @Nullable [] bytes, Stat stat) {}

    /** The names of the children and the stat of their parent. */
    record Children(List<String> names, Stat stat) {}

    /** The ACL and the stat of a znode. */
    record Access(List<Acl> acl, Stat stat) {}

    Created create(String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl, long ttlMillis);

    void delete(String path, int version);

    Optional<Stat> exists(String path, @Nullable WatchProbe watch);

    Data getData(String path, @Nullable WatchProbe watch);

    Stat setData(String path, byte @Nullable [] data, int version);

    Children getChildren(String path, @Nullable WatchProbe watch);

    Access getAcl(String path);

    Stat setAcl(String path, List<Acl> acl, int version);

    void sync(String path);

    /** Returns all results. If the transaction fails, each result is an error. */
    List<MultiResult> multi(List<OpRequest> ops);

    /** Returns the results of several getData and getChildren operations. */
    List<MultiResult> multiRead(List<OpRequest> ops);

    List<String> getEphemerals(String prefix);

    int countDescendants(String path);

    List<ClientInfo> whoAmI();

    void addAuth(String scheme, String auth);

    void addWatch(String path, AddWatchMode mode, WatchProbe watch);

    /** Removes all watches of one type, on the server and in the library. */
    void removeWatches(String path, WatcherType type);

    void reconfig(String joining);

    long sessionId();

    int negotiatedTimeoutMillis();

    /** Waits until the client is connected. */
    void awaitConnected();

    /** Waits until the library has declared its first session lost. */
    void awaitSessionLost();

    /** Closes the session. */
    @Override
    void close();

    default Created create(String path, String data) {
        return create(path, bytes(data), CreateMode.PERSISTENT);
    }

    default Created create(String path, byte @Nullable [] data, CreateMode mode) {
        return create(path, data, mode, Acl.OPEN, -1);
    }

    default Data getData(String path) {
        return getData(path, null);
    }

    default Optional<Stat> exists(String path) {
        return exists(path, null);
    }

    default Children getChildren(String path) {
        return getChildren(path, null);
    }

    default Stat setData(String path, String data) {
        return setData(path, bytes(data), -1);
    }

    default void delete(String path) {
        delete(path, -1);
    }

    static byte[] bytes(String text) {
        return text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
    }
}
