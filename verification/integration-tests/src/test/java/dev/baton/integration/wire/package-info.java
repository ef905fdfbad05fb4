/** Tests the replies of the servers on the wire, frame by frame, without a client library. */
@NullMarked
package dev.baton.integration.wire;

import org.jspecify.annotations.NullMarked;
