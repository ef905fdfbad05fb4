/**
 * The examples for the pages in {@code docs/recipes}, marked by named tags. One test compares them with the pages, and
 * another runs them.
 */
@NullMarked
package dev.baton.samples.recipes;

import org.jspecify.annotations.NullMarked;
