/**
 * Tests the recipes on both kinds of server, with connections that break, and together with Curator where both use the
 * same znodes.
 */
@NullMarked
package dev.baton.conformance.recipes;

import org.jspecify.annotations.NullMarked;
