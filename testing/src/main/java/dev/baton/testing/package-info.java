/**
 * Test servers and fault injection for applications that use Baton or any other ZooKeeper client.
 *
 * <ul>
 *   <li>{@link dev.baton.testing.BatonTest} starts servers for a JUnit Jupiter test class and injects them, along with
 *       clients.
 *   <li>{@link dev.baton.testing.EmbeddedBaton} runs one server in the test's JVM, and
 *       {@link dev.baton.testing.EmbeddedEnsemble} runs an ensemble.
 *   <li>{@code dev.baton.testing.containers} runs Baton and Apache ZooKeeper servers in containers.
 *   <li>{@code dev.baton.testing.history} checks your application's results for consistency errors.
 *   <li>{@link dev.baton.testing.FaultProxy} injects network faults between clients and a server.
 *   <li>{@link dev.baton.testing.ClientPause} freezes one client, like a long garbage collection pause.
 *   <li>{@link dev.baton.testing.TrafficRecorder} records the frames that pass through a proxy.
 * </ul>
 *
 * <p>Both embedded and containerized servers are available as a {@link dev.baton.testing.TestEnsemble}, so a test that
 * uses only that interface runs on any of them.
 *
 * <p>Every public type in this package is part of the API. Only {@code BatonTest} needs JUnit, which is an optional
 * dependency.
 */
@NullMarked
package dev.baton.testing;

import org.jspecify.annotations.NullMarked;
