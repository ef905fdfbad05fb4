package dev.baton.wire.op;

import dev.baton.data.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The common fields of the four operations that create a znode. */
public sealed interface CreateRequest extends OpRequest
        permits Create.Request, Create2.Request, CreateContainer.Request, CreateTtl.Request {
    /** The value of {@link #ttlMillis()} for operations without a time to live. */
    long NO_TTL = -1;

    String path();

    byte @Nullable [] data();

    /** Returns the ACL, or null if the client sent null. Servers reject null as an invalid ACL. */
    @Nullable
    List<Acl> acl();

    /** Returns the {@link dev.baton.data.CreateMode} flag. The decoder does not validate it. */
    int flags();

    /** Returns the time to live in milliseconds, or {@link #NO_TTL}. */
    default long ttlMillis() {
        return NO_TTL;
    }
}
