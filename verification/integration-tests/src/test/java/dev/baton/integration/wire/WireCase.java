package dev.baton.integration.wire;

import dev.baton.data.ErrorCode;
import dev.baton.wire.op.OpRequest;
import java.util.List;
import java.util.function.Function;

/**
 * One request and the error code of its reply.
 *
 * @param name the special condition in a word or two
 * @param before returns the requests that create the condition, for the path of the test
 * @param request returns the request to test, for the path of the test
 * @param result the error code in the header of the reply
 */
record WireCase(
        String name, Function<String, List<OpRequest>> before, Function<String, OpRequest> request, ErrorCode result) {

    @Override
    public String toString() {
        return request.apply("/r").op() + " " + result + (name.isEmpty() ? "" : ", " + name);
    }
}
