package dev.baton.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.Arguments;
import dev.baton.client.session.Chroot;
import dev.baton.data.CreateMode;
import dev.baton.wire.op.Check;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of operations that the ensemble executes atomically: either all of them succeed or none does. Start with
 * {@link BatonClient#transaction()}.
 *
 * <pre>{@code
 * client.transaction()
 *         .check("/leader", 3)
 *         .setData("/state", bytes)
 *         .delete("/todo/17")
 *         .commit();
 * }</pre>
 *
 * <p>Each operation sees the effects of the operations before it. Instances are immutable: adding an operation returns
 * a new transaction. Nothing is sent until {@link #commit()}, and a transaction can be committed more than once.
 */
public final class Transaction {
    private final BatonClient client;
    private final List<Step> steps;

    Transaction(BatonClient client, List<Step> steps) {
        this.client = client;
        this.steps = steps;
    }

    /** Adds an operation that creates a persistent znode. See {@link TransactionResult#created}. */
    public Transaction create(String path, byte @Nullable [] data) {
        return create(path, data, CreateOptions.DEFAULT);
    }

    /**
     * Adds an operation that creates a znode. See {@link TransactionResult#created}.
     *
     * @throws IllegalArgumentException if the options ask for parents, overwrite or protection, all of which need
     *     separate requests
     */
    public Transaction create(String path, byte @Nullable [] data, CreateOptions options) {
        options.checkConsistent();
        if (options.hasParents() || options.hasOverwrite() || options.protectedId() != null) {
            throw new IllegalArgumentException(
                    "a create in a transaction does not support withParents, withOverwrite or protection");
        }
        return plus(
                creatablePath(path, options.mode()),
                at -> RequestMapper.create(at, data, options, client.requests().aclOf(at, options)));
    }

    /** Adds an operation that replaces a znode's data. See {@link TransactionResult#stat}. */
    public Transaction setData(String path, byte @Nullable [] data) {
        return setData(path, data, BatonClient.ANY_VERSION);
    }

    /** Adds an operation that replaces a znode's data. The transaction fails if the data version does not match. */
    public Transaction setData(String path, byte @Nullable [] data, int version) {
        return plus(Arguments.anyPath(path), at -> new SetData.Request(at, data, version));
    }

    /** Adds an operation that deletes a znode. */
    public Transaction delete(String path) {
        return delete(path, BatonClient.ANY_VERSION);
    }

    /** Adds an operation that deletes a znode. The transaction fails if the data version does not match. */
    public Transaction delete(String path, int version) {
        return plus(Arguments.anyPath(path), at -> new Delete.Request(at, version));
    }

    /** Adds a condition: the transaction fails if the znode does not exist. */
    public Transaction check(String path) {
        return check(path, BatonClient.ANY_VERSION);
    }

    /** Adds a condition: the transaction fails if the znode does not exist or its data version does not match. */
    public Transaction check(String path, int version) {
        return plus(Arguments.anyPath(path), at -> new Check.Request(at, version));
    }

    /**
     * Inserts the operations of another transaction before those of this one. This transaction's client commits all of
     * them.
     *
     * <p>Each operation's path stays relative to the client or namespace that built it. Both clients must use the same
     * ensemble.
     */
    public Transaction prepend(Transaction first) {
        List<Step> all = new ArrayList<>(first.steps.size() + steps.size());
        all.addAll(first.steps);
        all.addAll(steps);
        return new Transaction(client, Collections.unmodifiableList(all));
    }

    /** Returns the number of operations. */
    public int size() {
        return steps.size();
    }

    /**
     * Commits the transaction and waits for the result for up to the client's operation timeout.
     *
     * @throws dev.baton.client.error.ServerErrorException if an operation fails; the exception has the same type as if
     *     the operation had been sent on its own, and {@code opIndex()} returns its index
     */
    public TransactionResult commit() {
        return client.write("multi", null, view -> view.requests().commit(this));
    }

    /** Asynchronous version of {@link #commit()}. */
    @CheckReturnValue
    public CompletableFuture<TransactionResult> commitAsync() {
        return client.requests().commit(this);
    }

    List<Step> steps() {
        return steps;
    }

    private Transaction plus(String path, Function<String, OpRequest> request) {
        List<Step> longer = new ArrayList<>(steps.size() + 1);
        longer.addAll(steps);
        longer.add(new Step(path, client.requests().chroot(), request));
        return new Transaction(client, Collections.unmodifiableList(longer));
    }

    /**
     * Validates the path of a new znode. A sequential znode's name may consist of just its sequence number, so its path
     * may end with a slash.
     */
    static String creatablePath(String path, CreateMode mode) {
        if (mode.isSequential() && path.endsWith("/")) {
            Arguments.anyPath(path + "0");
            return path;
        }
        return Arguments.anyPath(path);
    }

    /**
     * One operation.
     *
     * @param path the path as the user specified it, relative to {@code chroot}
     * @param request builds the request from the server path; throws {@link IllegalArgumentException} if the user's ACL
     *     provider fails
     */
    record Step(String path, Chroot chroot, Function<String, OpRequest> request) {
        OpRequest toRequest() {
            return request.apply(chroot.toServer(path));
        }
    }
}
