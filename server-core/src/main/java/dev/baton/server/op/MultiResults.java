package dev.baton.server.op;

import dev.baton.server.tree.ApplyResult;
import dev.baton.server.txn.TxnType;
import dev.baton.server.verify.Verify;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;

/** Writes the results in the reply to a multi, without intermediate objects. */
public final class MultiResults {
    private MultiResults() {}

    /** Writes the results of a multi that was applied. */
    public static void write(ApplyResult result, WireWriter out) {
        for (ApplyResult sub : result.results()) {
            if (sub.type() == TxnType.ERROR) {
                error(out, sub.err());
                continue;
            }
            switch (sub.type()) {
                case CREATE -> {
                    success(out, OpCode.CREATE.code());
                    out.writeString(Verify.notNull(sub.path(), "the result of a create must have a path"));
                }
                case CREATE2, CREATE_CONTAINER, CREATE_TTL -> {
                    success(out, OpCode.CREATE2.code());
                    out.writeString(Verify.notNull(sub.path(), "the result of a create must have a path"));
                    DataRecords.writeStat(out, Verify.notNull(sub.stat(), "the result of a write must include a Stat"));
                }
                case SET_DATA -> {
                    success(out, OpCode.SET_DATA.code());
                    DataRecords.writeStat(out, Verify.notNull(sub.stat(), "the result of a write must include a Stat"));
                }
                case DELETE, CHECK -> success(out, sub.type().code());
                case CREATE_SESSION, CLOSE_SESSION, SET_ACL, MULTI, RECONFIG, DELETE_CONTAINER, ERROR ->
                    Verify.that(false, "a multi must contain only supported operations");
            }
        }
        end(out);
    }

    /** Writes the header that precedes the body of a result of this type. */
    static void success(WireWriter out, int type) {
        header(out, type, false, 0);
    }

    static void error(WireWriter out, int err) {
        header(out, MultiResult.ERROR_TYPE, false, err);
        out.writeInt(err);
    }

    static void end(WireWriter out) {
        header(out, MultiResult.ERROR_TYPE, true, -1);
    }

    private static void header(WireWriter out, int type, boolean done, int err) {
        out.writeInt(type);
        out.writeBoolean(done);
        out.writeInt(err);
    }
}
