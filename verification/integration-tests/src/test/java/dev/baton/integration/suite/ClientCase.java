package dev.baton.integration.suite;

import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.wire.op.OpCode;

/**
 * One possible result of an operation, and how to provoke it through a client library.
 *
 * @param op the operation that the test must see on the wire
 * @param result the error code of the reply
 * @param name a short label for the precondition, or an empty string
 * @param prepare sets up the precondition
 * @param act runs the operation once
 */
record ClientCase(OpCode op, ErrorCode result, String name, Step prepare, Step act) {
    /** An action that a client performs below a path. A second client without special permissions is also available. */
    interface Step {
        void run(ClientUnderTest client, ClientUnderTest stranger, String root);
    }

    @Override
    public String toString() {
        return op + " " + result + (name.isEmpty() ? "" : ", " + name);
    }
}
