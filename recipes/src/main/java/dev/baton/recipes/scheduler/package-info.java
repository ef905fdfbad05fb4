/**
 * Distributed job scheduling: each scheduled run of a job executes on one of several instances, with a fencing token.
 */
@NullMarked
package dev.baton.recipes.scheduler;

import org.jspecify.annotations.NullMarked;
