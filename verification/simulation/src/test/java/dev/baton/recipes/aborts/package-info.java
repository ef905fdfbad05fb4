/** The recipe calls that {@code AbortedCallsTest} aborts. The simulator rewrites this package like the recipes. */
package dev.baton.recipes.aborts;
