/**
 * Jobs that run on one instance at a time: {@link dev.baton.spring.annotation.ClusterScheduled}, and the
 * {@link dev.baton.spring.job.BatonJobRegistry} that controls them.
 */
@NullMarked
package dev.baton.spring.job;

import org.jspecify.annotations.NullMarked;
