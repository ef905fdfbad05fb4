package dev.baton.wire.op;

import org.jspecify.annotations.Nullable;

/**
 * The result of one operation in a multi or multiRead.
 *
 * @param type the opcode on success, otherwise {@link #ERROR_TYPE}
 * @param err the error code; 0 on success, and for the operations before the one that failed
 * @param response the body on success, or null for an error
 */
public record MultiResult(int type, int err, @Nullable OpResponse response) {
    /** The type of an error result. */
    public static final int ERROR_TYPE = -1;

    /** Returns a successful result. For containers and TTL znodes, the type is create2, as in Apache ZooKeeper. */
    public static MultiResult success(OpCode op, OpResponse response) {
        OpCode answeredAs = switch (op) {
            case CREATE_CONTAINER, CREATE_TTL -> OpCode.CREATE2;
            default -> op;
        };
        return new MultiResult(answeredAs.code(), 0, response);
    }

    public static MultiResult error(int err) {
        return new MultiResult(ERROR_TYPE, err, null);
    }

    public boolean isError() {
        return response == null;
    }
}
