/**
 * What the queues, the scheduler, the load balancer and the command-line tool share with the Spring starter. Exported
 * only to the starter.
 */
@NullMarked
package dev.baton.recipes.internal.starter;

import org.jspecify.annotations.NullMarked;
