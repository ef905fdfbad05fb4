/** Runs other programs on Baton's server: Curator's recipes and Apache's shell. */
@NullMarked
package dev.baton.integration.ecosystem;

import org.jspecify.annotations.NullMarked;
