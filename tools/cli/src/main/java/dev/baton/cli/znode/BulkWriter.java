package dev.baton.cli.znode;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.QuotaExceededException;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.server.backup.ProgressListener;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** Sends many changes, batched into multi transactions. For a large tree, individual requests would take minutes. */
public final class BulkWriter {
    private static final int BATCH_OPS_MAX = 256;
    private static final int BATCH_BYTES_MAX = 64 * 1024;

    /** The largest request that fits the default {@code jute.maxbuffer}, not counting its 8-byte header. */
    private static final int REQUEST_BYTES_MAX = 0xFFFFF - 8;

    private BulkWriter() {}

    /** Sends requests in order, and reports this as one progress step. */
    public static void send(BatonClient client, List<OpRequest> requests, ProgressListener progress, String step) {
        AtomicLong sent = new AtomicLong();
        progress.begin(step, requests.size(), sent::get);
        Transaction batch = client.transaction();
        int bytes = 0;
        for (OpRequest request : requests) {
            int size = sizeOf(request);
            boolean isFull = batch.size() >= BATCH_OPS_MAX || bytes + size > BATCH_BYTES_MAX;
            // Keep the create and the delete of the temporary znode that advances a sequence counter in the same batch,
            // so that no client can see that znode.
            boolean deletesMarker =
                    request instanceof Delete.Request delete && SequenceCounter.requestedBy(delete.path()) > 0;
            // A multi transaction cannot contain setAcl.
            if (request instanceof SetAcl.Request || isFull && !deletesMarker) {
                commit(batch);
                batch = client.transaction();
                bytes = 0;
            }
            bytes += size;
            sent.incrementAndGet();
            // A large znode may fit within the server's limit only without the overhead of a multi, so send it on its
            // own.
            if (size > BATCH_BYTES_MAX && request instanceof CreateRequest create) {
                createLarge(client, create);
            } else if (size > BATCH_BYTES_MAX && request instanceof SetData.Request set) {
                client.setData(set.path(), set.data(), set.version());
            } else if (request instanceof CreateRequest create) {
                batch = batch.create(create.path(), create.data(), optionsOf(create));
            } else if (request instanceof SetData.Request set) {
                batch = batch.setData(set.path(), set.data(), set.version());
            } else if (request instanceof Delete.Request delete) {
                batch = batch.delete(delete.path(), delete.version());
            } else if (request instanceof SetAcl.Request set) {
                List<Acl> acl = Objects.requireNonNull(set.acl(), "the new ACL");
                client.setAcl(set.path(), acl, set.version());
            }
        }
        commit(batch);
    }

    private static void createLarge(BatonClient client, CreateRequest create) {
        // A create request also carries the ACL, so the largest values do not fit into it and must be written with a
        // separate setData.
        boolean needsSetData = sizeOf(create) > REQUEST_BYTES_MAX
                && sizeOf(new SetData.Request(create.path(), create.data(), 0)) <= REQUEST_BYTES_MAX;
        client.create(create.path(), needsSetData ? null : create.data(), optionsOf(create));
        if (needsSetData) {
            client.setData(create.path(), create.data(), 0);
        }
    }

    /** Returns whether {@link #send} applies these creates and deletes atomically. */
    static boolean fitsOneTransaction(List<OpRequest> requests) {
        return requests.size() <= BATCH_OPS_MAX
                && requests.stream().mapToLong(BulkWriter::sizeOf).sum() <= BATCH_BYTES_MAX;
    }

    /** Returns what the operator must fix before a retry, followed by a space, or an empty string. */
    public static String remedyFor(RuntimeException failure) {
        if (failure instanceof NoAuthException) {
            return "Add --auth for a user whom both the current and the restored ACLs allow to make the change, or for"
                    + " the super user. ";
        }
        if (failure instanceof QuotaExceededException) {
            return "Raise the quota with 'baton setquota' or the heap, or delete data: the current and the restored"
                    + " znodes must fit at the same time. ";
        }
        return failure instanceof OutcomeUnknownException
                ? "If this happens every time, a znode is probably too large: raise jute.maxbuffer on the servers. "
                : "";
    }

    private static void commit(Transaction batch) {
        if (batch.size() > 0) {
            batch.commit();
        }
    }

    /** Returns the approximate number of bytes that a request adds to a transaction. */
    private static int sizeOf(OpRequest request) {
        WireWriter out = new WireWriter();
        request.writeTo(out);
        return out.size();
    }

    private static CreateOptions optionsOf(CreateRequest create) {
        CreateMode mode =
                Objects.requireNonNull(CreateMode.ofFlag(create.flags()), "a new znode must have a create mode");
        CreateOptions options =
                CreateOptions.of(mode).withAcl(Objects.requireNonNull(create.acl(), "a new znode must have an ACL"));
        return mode.isTtl() ? options.withTtl(Duration.ofMillis(create.ttlMillis())) : options;
    }
}
