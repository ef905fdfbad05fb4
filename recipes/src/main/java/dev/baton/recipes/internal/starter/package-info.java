/** What the queues, the scheduler and the load balancer share with the Spring starter. Exported only to the starter. */
@NullMarked
package dev.baton.recipes.internal.starter;

import org.jspecify.annotations.NullMarked;
