/**
 * Servers and faults for the tests of programs that use Baton or another client of the ZooKeeper protocol.
 *
 * <ul>
 *   <li>{@link dev.baton.testing.BatonTest} starts a server for a JUnit Jupiter test class and passes it to the tests,
 *       with clients.
 *   <li>{@link dev.baton.testing.EmbeddedBaton} is one server in the test's process, and
 *       {@link dev.baton.testing.EmbeddedEnsemble} is an ensemble.
 *   <li>{@link dev.baton.testing.InProcessEnsemble} also has observers, and shows the status of each member.
 *   <li>{@code dev.baton.testing.containers} has servers in containers, also Apache ZooKeeper.
 *   <li>{@code dev.baton.testing.history} finds errors in the results of your application.
 *   <li>{@link dev.baton.testing.FaultProxy} disturbs the connections between clients and a server.
 *   <li>{@link dev.baton.testing.ClientPause} stops one client, as a long garbage collection does.
 *   <li>{@link dev.baton.testing.TrafficRecorder} records the frames that pass a proxy.
 * </ul>
 *
 * <p>All servers implement {@link dev.baton.testing.TestEnsemble}. A test that uses only this interface runs on each of
 * them.
 *
 * <p>Every public type of this package is API. Only {@code BatonTest} needs JUnit, which is an optional dependency.
 */
@NullMarked
package dev.baton.testing;

import org.jspecify.annotations.NullMarked;
