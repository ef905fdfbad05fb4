/**
 * Twelve programs that a reader wrote without Baton's documentation, with the wrong guesses corrected. The build
 * compiles them, so a change of the API that breaks a natural guess shows here.
 */
@NullMarked
package dev.baton.samples.recipes.firsttry;

import org.jspecify.annotations.NullMarked;
