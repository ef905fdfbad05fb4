/** The examples for the page on ten common tasks. */
@NullMarked
package dev.baton.samples.recipes.tasks;

import org.jspecify.annotations.NullMarked;
