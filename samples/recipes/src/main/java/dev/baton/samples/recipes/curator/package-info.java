/** Typical uses of each Curator recipe, and the same tasks with Baton. The migration guide shows the tagged ones. */
@NullMarked
package dev.baton.samples.recipes.curator;

import org.jspecify.annotations.NullMarked;
