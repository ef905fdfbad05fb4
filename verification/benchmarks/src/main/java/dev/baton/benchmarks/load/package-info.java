/**
 * The load generator. It sends raw frames of the client protocol over plain NIO. It must use as little CPU as possible:
 * it shares the machine with the servers, so its own work lowers every result.
 *
 * <p>A {@link dev.baton.benchmarks.load.LoadConnection} is one connection with a session and a fixed number of requests
 * in flight. A {@link dev.baton.benchmarks.load.Script} determines the requests. The generator checks only the length,
 * the xid and the error of each reply. A {@link dev.baton.benchmarks.load.LoadRun} loads the server through many
 * connections: first for the settling time, then for the measured window. Then it closes the sessions.
 *
 * <p>By default, the load is a closed loop: each reply triggers the next request. With a
 * {@link dev.baton.benchmarks.load.LoadSpec#rate() rate}, it is an open loop: requests are due at fixed times, and
 * their latency counts from then, so a stalled server delays every request that was due during the stall.
 *
 * <p>Anything unexpected aborts the run with a {@link dev.baton.benchmarks.load.LoadFailedException}: an error, an xid
 * out of order, a closed connection, or no reply. The results of a failing server would be worthless.
 */
@NullMarked
package dev.baton.benchmarks.load;

import org.jspecify.annotations.NullMarked;
