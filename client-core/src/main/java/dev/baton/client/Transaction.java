package dev.baton.client;

import com.google.errorprone.annotations.CheckReturnValue;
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
 * Several operations that the ensemble executes together or not at all. {@link BatonClient#transaction()} returns an
 * empty one.
 *
 * <pre>{@code
 * client.transaction()
 *         .check("/leader", 3)
 *         .setData("/state", bytes)
 *         .delete("/todo/17")
 *         .commit();
 * }</pre>
 *
 * <p>Each operation sees the changes of the operations before it. A transaction is immutable: every method returns a
 * longer one. The client sends nothing before {@link #commit()}, and a transaction can be committed more than once.
 */
public final class Transaction {
    private final BatonClient client;
    private final List<Step> steps;

    Transaction(BatonClient client, List<Step> steps) {
        this.client = client;
        this.steps = steps;
    }

    /** Adds the creation of a persistent znode. Its result is an {@link OpResult.Create}. */
    public Transaction create(String path, byte @Nullable [] data) {
        return create(path, data, CreateOptions.DEFAULT);
    }

    /**
     * Adds the creation of a znode. Its result is an {@link OpResult.Create}.
     *
     * @throws IllegalArgumentException if the options ask for parents, overwrite or protection, which need separate
     *     requests
     */
    public Transaction create(String path, byte @Nullable [] data, CreateOptions options) {
        options.checkConsistent();
        if (options.hasParents() || options.hasOverwrite() || options.protectedId() != null) {
            throw new IllegalArgumentException(
                    "create options in a transaction cannot have parents, overwrite or protection");
        }
        return plus(
                OpResult.Kind.CREATE,
                creatablePath(path, options.mode()),
                at -> RequestMapper.create(at, data, options, client.requests().aclOf(path, options)));
    }

    /** Adds the replacement of a znode's data. Its result is an {@link OpResult.SetData}. */
    public Transaction setData(String path, byte @Nullable [] data) {
        return setData(path, data, BatonClient.ANY_VERSION);
    }

    /** Adds the replacement of a znode's data. The transaction fails if the data has another version. */
    public Transaction setData(String path, byte @Nullable [] data, int version) {
        return plus(OpResult.Kind.SET_DATA, OptionChecks.path(path), at -> new SetData.Request(at, data, version));
    }

    /** Adds the deletion of a znode. */
    public Transaction delete(String path) {
        return delete(path, BatonClient.ANY_VERSION);
    }

    /** Adds the deletion of a znode. The transaction fails if the znode's data has another version. */
    public Transaction delete(String path, int version) {
        return plus(OpResult.Kind.DELETE, OptionChecks.path(path), at -> new Delete.Request(at, version));
    }

    /** Adds a condition: the transaction fails if the znode does not exist. */
    public Transaction check(String path) {
        return check(path, BatonClient.ANY_VERSION);
    }

    /** Adds a condition: the transaction fails if the znode does not exist or its data has another version. */
    public Transaction check(String path, int version) {
        return plus(OpResult.Kind.CHECK, OptionChecks.path(path), at -> new Check.Request(at, version));
    }

    /**
     * Puts the operations of another transaction before the operations of this one. This transaction's client commits
     * all of them.
     *
     * <p>The paths of each operation belong to the client, or namespace, which the operation was built with. Both
     * clients must use the same ensemble.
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
     * Executes all operations or none, and waits for the result at most for the client's operation timeout.
     *
     * @return one result for each operation, in their order
     * @throws dev.baton.client.error.ServerErrorException of the type that the failed operation has when it is sent
     *     alone; {@code opIndex()} returns the index of that operation
     */
    public TransactionResult commit() throws InterruptedException {
        client.refuseOnCallbackThread();
        return client.await(client.view(Caller.WAITING_USER).requests().commit(this));
    }

    /** Executes all operations or none. The future completes, or fails, as {@link #commit()} does. */
    @CheckReturnValue
    public CompletableFuture<TransactionResult> commitAsync() {
        return client.requests().commit(this);
    }

    List<Step> steps() {
        return steps;
    }

    private Transaction plus(OpResult.Kind kind, String path, Function<String, OpRequest> request) {
        List<Step> longer = new ArrayList<>(steps.size() + 1);
        longer.addAll(steps);
        longer.add(new Step(kind, path, client.requests().chroot(), request));
        return new Transaction(client, Collections.unmodifiableList(longer));
    }

    /**
     * Checks the path of a new znode. The name of a sequential znode may be its number alone, so its path may end with
     * a slash.
     */
    static String creatablePath(String path, CreateMode mode) {
        if (mode.isSequential() && path.endsWith("/")) {
            OptionChecks.path(path + "0");
            return path;
        }
        return OptionChecks.path(path);
    }

    /**
     * One operation.
     *
     * @param path the path as the user gave it, below {@code chroot}
     * @param request makes the request for the path that the server knows; throws {@link IllegalArgumentException} if
     *     the user's ACL provider fails
     */
    record Step(OpResult.Kind kind, String path, Chroot chroot, Function<String, OpRequest> request) {
        OpRequest toRequest() {
            return request.apply(chroot.toServer(path));
        }
    }
}
