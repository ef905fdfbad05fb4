package dev.baton.client;

import dev.baton.client.internal.Arguments;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options for {@link BatonClient#create(String, byte[], CreateOptions)}. Instances are immutable: each {@code with}
 * method returns a modified copy.
 */
public final class CreateOptions {
    /** The default options: a persistent znode with the ACL from the client's {@link AclProvider}. */
    public static final CreateOptions DEFAULT = new CreateOptions(new Values());

    private static final Duration TTL_MAX = Duration.ofMillis((1L << 40) - 1);

    private final Values values;

    private CreateOptions(Values values) {
        this.values = values;
    }

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        private CreateMode mode = CreateMode.PERSISTENT;
        private @Nullable List<Acl> acl;
        private @Nullable Duration ttl;
        private @Nullable CreateMode parents;
        private boolean overwrite;
        private @Nullable String protectedId;
    }

    private CreateOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.mode = values.mode;
        copy.acl = values.acl;
        copy.ttl = values.ttl;
        copy.parents = values.parents;
        copy.overwrite = values.overwrite;
        copy.protectedId = values.protectedId;
        change.accept(copy);
        return new CreateOptions(copy);
    }

    /** Returns the default options with the given mode. A TTL mode also requires {@link #withTtl}. */
    public static CreateOptions of(CreateMode mode) {
        Objects.requireNonNull(mode, "mode");
        return DEFAULT.with(v -> v.mode = mode);
    }

    /** Sets the ACL, which must not be empty. By default, the ACL comes from the client's {@link AclProvider}. */
    public CreateOptions withAcl(List<Acl> acl) {
        List<Acl> copy = Arguments.acl(acl);
        if (copy.isEmpty()) {
            throw new IllegalArgumentException("acl is empty; use Acl.OPEN to give every client all permissions");
        }
        return with(v -> v.acl = copy);
    }

    /**
     * Sets the time to live, from 1 ms to 2^40 - 1 ms. The server deletes the znode if it has no children and has not
     * been modified for this long. Requires a TTL mode.
     */
    public CreateOptions withTtl(Duration ttl) {
        Arguments.between("ttl", ttl, Duration.ofMillis(1), TTL_MAX);
        return with(v -> v.ttl = ttl);
    }

    /**
     * Creates any missing parents as containers, which the server deletes with their last child, like Curator's {@code
     * creatingParentContainersIfNeeded()}. They have empty data and the ACL from the client's {@link AclProvider}. A
     * missing chroot or namespace is created as a persistent znode.
     */
    public CreateOptions withParents() {
        return with(v -> v.parents = CreateMode.CONTAINER);
    }

    /**
     * Creates any missing parents like {@link #withParents()}, but as persistent znodes, like Curator's {@code
     * creatingParentsIfNeeded()}. Use it if a parent will hold data, or must exist while it has no children.
     */
    public CreateOptions withPersistentParents() {
        return with(v -> v.parents = CreateMode.PERSISTENT);
    }

    /**
     * Replaces the data instead of failing if the znode already exists, like Curator's {@code orSetData()}. The result contains the stat after the change.
     * If the znode does not exist, it is created with the other options, which takes several requests.
     */
    public CreateOptions withOverwrite() {
        return with(v -> v.overwrite = true);
    }

    /**
     * Protects the create against losing the connection before the reply arrives. The znode's name is prefixed with
     * {@code _c_<id>-}, where the id is random. After reconnecting, the client uses the prefix to find out whether the
     * znode was created, so the outcome is known unless the session expires or the call times out first. Each call gets
     * its own id, so the options can be reused. If another client deletes the znode before this one has reconnected, no
     * trace of it remains, and it is created again.
     *
     * <p>If the call is cancelled or interrupted, or fails with an unknown outcome, the caller never learns the name.
     * In that case the client deletes the znode in the background if it is ephemeral; a persistent znode remains.
     */
    public CreateOptions withProtection() {
        return with(v -> v.protectedId = UUID.randomUUID().toString());
    }

    /** Returns the create mode. */
    CreateMode mode() {
        return values.mode;
    }

    /** Returns the ACL, or null if it comes from the client's {@link AclProvider}. */
    @Nullable
    List<Acl> acl() {
        return values.acl;
    }

    /** Returns the time to live, or null if none is set. */
    @Nullable
    Duration ttl() {
        return values.ttl;
    }

    boolean hasParents() {
        return values.parents != null;
    }

    /** Returns the mode of missing parents. */
    CreateMode parentMode() {
        return Objects.requireNonNullElse(values.parents, CreateMode.PERSISTENT);
    }

    boolean hasOverwrite() {
        return values.overwrite;
    }

    @Nullable
    String protectedId() {
        return values.protectedId;
    }

    CreateOptions withoutOverwrite() {
        return with(v -> v.overwrite = false);
    }

    /** Throws an exception if the options contradict each other. */
    void checkConsistent() {
        if (values.mode.isTtl() != (values.ttl != null)) {
            throw new IllegalArgumentException(
                    values.mode.isTtl()
                            ? "mode " + values.mode + " needs a ttl"
                            : "mode " + values.mode + " cannot have a ttl");
        }
        if (values.overwrite && (values.mode.isSequential() || values.protectedId != null)) {
            throw new IllegalArgumentException("withOverwrite cannot be combined with a sequential mode or protection");
        }
    }

    @Override
    public String toString() {
        return "CreateOptions[mode=" + values.mode + ", acl=" + values.acl + ", ttl=" + values.ttl + ", parents="
                + values.parents + ", overwrite=" + values.overwrite + "]";
    }
}
