/**
 * Starts Baton and Apache ZooKeeper servers for the tests of other modules, which get this package from the test jar.
 * It is not part of the published test kit.
 */
@NullMarked
package dev.baton.testing.harness;

import org.jspecify.annotations.NullMarked;
