/** Reads and writes the JSON in znodes, for the recipes and the Spring starter. */
@NullMarked
package dev.baton.recipes.internal.json;

import org.jspecify.annotations.NullMarked;
