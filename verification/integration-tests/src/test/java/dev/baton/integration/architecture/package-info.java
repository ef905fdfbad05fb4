/** Checks the dependency rules of the architecture. For each rule, a test proves that the rule finds a violation. */
@NullMarked
package dev.baton.integration.architecture;

import org.jspecify.annotations.NullMarked;
