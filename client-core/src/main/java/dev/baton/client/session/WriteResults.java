package dev.baton.client.session;

import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.op.SetData;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Derives the results of a write that its reply lacks, from the request and the zxid. */
final class WriteResults {
    private WriteResults() {}

    /** Returns the operations of a transaction, or a single write as the only one. */
    static List<OpRequest> stepsOf(OpRequest write) {
        return write instanceof Multi.Request multi ? multi.ops() : List.of(write);
    }

    /** Returns the response to a write that was sent as a transaction, given the results of its operations. */
    static OpResponse responseTo(OpRequest write, List<MultiResult> results) {
        return write instanceof Multi.Request
                ? new Multi.Response(results)
                : Objects.requireNonNull(results.get(0).response());
    }

    /** Returns the index of the operation that has aborted a transaction, or -1 if it was committed. */
    static int failedStep(List<MultiResult> results) {
        for (int i = 0; i < results.size(); i++) {
            // The operations before it report OK, and those after it RUNTIME_INCONSISTENCY.
            if (results.get(i).isError() && results.get(i).err() != ErrorCode.OK.code()) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Adds the stats that older ZooKeeper releases omit for creates in a transaction. Everything except the timestamps
     * follows from the request and the zxid. Reading the znode instead could find it already changed or deleted.
     */
    static List<MultiResult> withStats(OpRequest write, List<MultiResult> reported, long zxid, long session) {
        List<OpRequest> steps = stepsOf(write);
        List<MultiResult> results = new ArrayList<>(reported);
        for (int i = 0; i < Math.min(results.size(), steps.size()); i++) {
            if (results.get(i).response() instanceof Create.Response created
                    && steps.get(i) instanceof CreateRequest create) {
                results.set(i, created(create, created.path(), zxid, 0, session));
            }
        }
        return results;
    }

    /**
     * Returns the response to a write whose reply was lost, from the stat of its receipt. The path of a sequential
     * znode lacks its number, and the stat of a changed znode has only its mzxid, mtime, length and, if one was
     * expected, its version.
     */
    static OpResponse reconstruct(OpRequest write, Stat receipt, long session) {
        long zxid = receipt.mzxid();
        List<MultiResult> results = new ArrayList<>();
        for (OpRequest step : stepsOf(write)) {
            if (step instanceof CreateRequest create) {
                results.add(created(create, create.path(), zxid, receipt.mtime(), session));
            } else if (step instanceof SetData.Request set) {
                int version = set.version() == -1 ? -1 : SetData.nextVersion(set.version());
                Stat stat = new Stat(0, zxid, 0, receipt.mtime(), version, 0, 0, 0, lengthOf(set.data()), 0, 0);
                results.add(MultiResult.success(OpCode.SET_DATA, new SetData.Response(stat)));
            } else {
                results.add(MultiResult.success(step.op(), EmptyResponse.INSTANCE));
            }
        }
        return responseTo(write, results);
    }

    private static MultiResult created(CreateRequest create, String path, long zxid, long millis, long session) {
        long owner = isEphemeral(create) ? session : 0;
        Stat stat = new Stat(zxid, zxid, millis, millis, 0, 0, 0, owner, lengthOf(create.data()), 0, zxid);
        return MultiResult.success(OpCode.CREATE2, new Create2.Response(path, stat));
    }

    static boolean isEphemeral(CreateRequest create) {
        return create.flags() == CreateMode.EPHEMERAL.flag()
                || create.flags() == CreateMode.EPHEMERAL_SEQUENTIAL.flag();
    }

    private static int lengthOf(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }
}
