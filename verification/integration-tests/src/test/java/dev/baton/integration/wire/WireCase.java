package dev.baton.integration.wire;

import dev.baton.data.ErrorCode;
import dev.baton.wire.op.OpRequest;
import java.util.List;
import java.util.function.Function;

/**
 * One request and the error code of its reply.
 *
 * @param name a short label for the precondition
 * @param before returns the requests that set up the precondition, given the test's path
 * @param request returns the request under test, given the test's path
 * @param result the expected error code in the reply header
 */
record WireCase(
        String name, Function<String, List<OpRequest>> before, Function<String, OpRequest> request, ErrorCode result) {

    @Override
    public String toString() {
        return request.apply("/r").op() + " " + result + (name.isEmpty() ? "" : ", " + name);
    }
}
