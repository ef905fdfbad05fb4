/**
 * Servers in containers, for Testcontainers 2. Testcontainers is an optional dependency, so add it to your test
 * dependencies.
 *
 * <p>{@link dev.baton.testing.containers.BatonContainer} runs the Baton image, and
 * {@link dev.baton.testing.containers.ZookeeperContainer} runs the official Apache ZooKeeper image. A test written
 * against their common supertype {@link dev.baton.testing.containers.ServerContainer}, or against
 * {@link dev.baton.testing.TestEnsemble}, runs on both. {@code docs/how-to/write-tests.md} explains how to build the
 * Baton image.
 */
@NullMarked
package dev.baton.testing.containers;

import org.jspecify.annotations.NullMarked;
