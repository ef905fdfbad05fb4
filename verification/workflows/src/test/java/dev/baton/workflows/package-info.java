/** Checks the workflows in {@code .github}, and runs their scripts in {@code .ci}. */
package dev.baton.workflows;
