/**
 * Compares the recipes of Baton and Curator, in alternation on the same server.
 * {@link dev.baton.benchmarks.recipes.RecipesCommand} runs them. Each {@link dev.baton.benchmarks.recipes.RecipeBench}
 * is one benchmark.
 */
@NullMarked
package dev.baton.benchmarks.recipes;

import org.jspecify.annotations.NullMarked;
