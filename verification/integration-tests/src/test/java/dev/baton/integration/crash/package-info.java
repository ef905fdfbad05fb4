/** Kills the server process repeatedly, and checks that the server keeps its guarantees. */
@NullMarked
package dev.baton.integration.crash;

import org.jspecify.annotations.NullMarked;
