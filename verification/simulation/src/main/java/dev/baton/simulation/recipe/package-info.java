/**
 * A program for each recipe, which uses the recipe as a service would, and the rules that must hold among these
 * programs. {@link dev.baton.simulation.instrument.InstrumentingClassLoader} loads this package. So the programs use
 * the production classes of the recipes, the client and the session machine.
 *
 * <p>To add a recipe, add a constant to {@link dev.baton.simulation.client.Recipe}, a program to this package, and a
 * case to {@link dev.baton.simulation.recipe.RecipeWorkloads}. Add the situations that it must reach to
 * {@link dev.baton.simulation.context.CoveragePoint}.
 */
@NullMarked
package dev.baton.simulation.recipe;

import org.jspecify.annotations.NullMarked;
