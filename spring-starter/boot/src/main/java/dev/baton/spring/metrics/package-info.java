/**
 * Micrometer metrics and observations for clients. The connection meters add no per-request overhead;
 * request metrics and tracing are opt-in.
 */
@NullMarked
package dev.baton.spring.metrics;

import org.jspecify.annotations.NullMarked;
