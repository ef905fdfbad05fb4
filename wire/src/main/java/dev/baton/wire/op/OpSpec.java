package dev.baton.wire.op;

import dev.baton.wire.io.WireDecoder;
import dev.baton.wire.io.WireReader;

/**
 * The properties of an operation.
 *
 * @param code the opcode used on the wire
 * @param wireName the name in the protocol documentation
 * @param kind how a server handles it
 * @param topLevel whether a client may send it as a separate request
 * @param inMulti whether it may be part of a multi
 * @param inMultiRead whether it may be part of a multiRead
 * @param request decodes the body of a request
 * @param response decodes the body of a successful reply
 */
public record OpSpec(
        int code,
        String wireName,
        OpKind kind,
        boolean topLevel,
        boolean inMulti,
        boolean inMultiRead,
        WireDecoder<? extends OpRequest> request,
        WireDecoder<? extends OpResponse> response) {

    /** Returns the spec of an operation that cannot be part of a multi or multiRead. */
    static OpSpec alone(
            int code,
            String wireName,
            OpKind kind,
            WireDecoder<? extends OpRequest> request,
            WireDecoder<? extends OpResponse> response) {
        return new OpSpec(code, wireName, kind, true, false, false, request, response);
    }

    /** Returns the spec of a write that may also be part of a multi. */
    static OpSpec multiWrite(
            int code,
            String wireName,
            WireDecoder<? extends OpRequest> request,
            WireDecoder<? extends OpResponse> response) {
        return new OpSpec(code, wireName, OpKind.WRITE, true, true, false, request, response);
    }

    /** Returns the spec of a read that may also be part of a multiRead. */
    static OpSpec multiRead(
            int code,
            String wireName,
            WireDecoder<? extends OpRequest> request,
            WireDecoder<? extends OpResponse> response) {
        return new OpSpec(code, wireName, OpKind.READ, true, false, true, request, response);
    }

    /** Returns the user-facing name: the wire name without a version suffix, for example {@code create} for create2. */
    public String userName() {
        return wireName.endsWith("2") ? wireName.substring(0, wireName.length() - 1) : wireName;
    }

    public boolean isWrite() {
        return kind == OpKind.WRITE;
    }

    static EmptyResponse noBody(WireReader in) {
        return EmptyResponse.INSTANCE;
    }
}
