/**
 * The client for Baton and Apache ZooKeeper ensembles. Start with {@link dev.baton.client.BatonClient}.
 *
 * <pre>{@code
 * try (BatonClient client = BatonClient.connect("zk1:2181,zk2:2181,zk3:2181")) {
 *     client.create("/job", bytes);
 *     NodeData job = client.getData("/job");
 *     client.getDataAsync("/job").thenAccept(node -> ...);
 * }
 * }</pre>
 *
 * <ul>
 *   <li><b>Blocking and asynchronous calls.</b> Every request comes in both forms: {@code getData} blocks, and
 *       {@code getDataAsync} returns a future.
 *   <li><b>Ordering.</b> The ensemble executes a client's requests in the order in which they were made.
 *       Asynchronous results, watch events and state changes are delivered in the order in which the server sent them,
 *       one at a time, on a single callback thread. A watcher receives an event before any asynchronous result that
 *       reflects the change. A blocking call does not wait for that thread, so its result may precede the event.
 *   <li><b>Blocking in callbacks.</b> A callback may make blocking requests, but must not wait for a future. Methods
 *       that wait for other clients, such as a lock's {@code acquire}, could deadlock there and throw an
 *       {@link java.lang.IllegalStateException}.
 *   <li><b>Class loaders.</b> Callbacks run with the context class loader of the thread that created the client, and
 *       inherit no thread-locals. In an application server, close an application's clients when you undeploy it.
 *   <li><b>Timeouts.</b> No request hangs forever: it gets a reply, times out, or fails because the session expires or
 *       the client is closed. {@code withTimeout} returns a view of the client with a different timeout.
 *   <li><b>Cancellation.</b> Cancelling a future or interrupting a call only stops the wait; the client still sends the
 *       request. It then cleans up what the caller could not remove without the result: a watch added by
 *       {@code addWatch}, or a protected ephemeral znode.
 *   <li><b>Interrupts.</b> An interrupted request throws the unchecked
 *       {@link dev.baton.client.error.RequestInterruptedException} and leaves the interrupt flag set. If the flag was
 *       already set, nothing is sent. Only methods that wait for other clients or for a connection throw
 *       {@link java.lang.InterruptedException}.
 *   <li><b>Connection loss and retries.</b> Requests that have not been sent wait for the next connection. Of those in
 *       flight, reads are retried automatically, and the client looks up the outcome of protected creates. All others
 *       fail with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>Sessions.</b> A client keeps its session across reconnections. If the session expires, its ephemeral
 *       znodes and watches are gone, and the client opens a new session. Reads without a watch wait for that session,
 *       unless they ask about the session itself. All other requests fail.
 *   <li><b>Errors.</b> See {@link dev.baton.client.error}. An invalid argument causes an
 *       {@link java.lang.IllegalArgumentException}.
 * </ul>
 */
@NullMarked
package dev.baton.client;

import org.jspecify.annotations.NullMarked;
