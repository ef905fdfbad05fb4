package dev.baton.client;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options of {@link BatonClient#create(String, byte[], CreateOptions)}. Immutable: each {@code with} method returns a
 * changed copy.
 *
 * <p>For Curator's {@code creatingParentContainersIfNeeded()} use {@link #withParents()}, for {@code withProtection()}
 * use {@link #withProtection()}, and for {@code orSetData()} use {@link #withOverwrite()}.
 */
public final class CreateOptions {
    /** Creates a persistent znode with the ACL of the client's {@link AclProvider}. */
    public static final CreateOptions DEFAULT = new CreateOptions(new Values());

    private static final Duration TTL_MAX = Duration.ofMillis((1L << 40) - 1);

    private final Values values;

    private CreateOptions(Values values) {
        this.values = values;
    }

    /** The options; changed only before an instance has them. */
    private static final class Values {
        private CreateMode mode = CreateMode.PERSISTENT;
        private @Nullable List<Acl> acl;
        private @Nullable Duration ttl;
        private boolean parents;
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

    /** Returns the default options with another mode. A TTL mode also needs {@link #withTtl}. */
    public static CreateOptions of(CreateMode mode) {
        Objects.requireNonNull(mode, "mode");
        return DEFAULT.with(v -> v.mode = mode);
    }

    /** Sets the ACL, which must not be empty. Default is the ACL of the client's {@link AclProvider}. */
    public CreateOptions withAcl(List<Acl> acl) {
        List<Acl> copy = OptionChecks.acl(acl);
        if (copy.isEmpty()) {
            throw new IllegalArgumentException("acl is empty; use Acl.OPEN to give every client all permissions");
        }
        return with(v -> v.acl = copy);
    }

    /**
     * Sets the time to live, 1 ms to 2^40 - 1 ms. The server deletes the znode after this time without a change, if it
     * has no children. The mode must be a TTL mode.
     */
    public CreateOptions withTtl(Duration ttl) {
        OptionChecks.between("ttl", ttl, Duration.ofMillis(1), TTL_MAX);
        return with(v -> v.ttl = ttl);
    }

    /** Creates missing parents first, as containers with the ACL of the client's {@link AclProvider}. */
    public CreateOptions withParents() {
        return with(v -> v.parents = true);
    }

    /**
     * Replaces the data if the znode exists, instead of failing. The result has the stat after the change. This takes
     * several requests if the znode does not exist; the options for the new znode then apply.
     */
    public CreateOptions withOverwrite() {
        return with(v -> v.overwrite = true);
    }

    /**
     * Protects the creation against a connection that breaks before the reply. The name of the znode gets the prefix
     * {@code _c_<id>-} with a random id. With it the client finds out after the reconnection whether the znode exists,
     * so the outcome is known while the session lives.
     */
    public CreateOptions withProtection() {
        return with(v -> v.protectedId = UUID.randomUUID().toString());
    }

    /** Returns the kind of the znode. */
    public CreateMode mode() {
        return values.mode;
    }

    /** Returns the ACL, or null for the ACL of the client's {@link AclProvider}. */
    public @Nullable List<Acl> acl() {
        return values.acl;
    }

    /** Returns the time to live, or null. */
    public @Nullable Duration ttl() {
        return values.ttl;
    }

    boolean hasParents() {
        return values.parents;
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
