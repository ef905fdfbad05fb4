/**
 * Serves the commands of {@code server.admin}, health checks and metrics over HTTP. This runs on a separate thread, so
 * admin requests never delay clients. {@link dev.baton.server.net.http.AdminHttpServer} is the entry point.
 */
@NullMarked
package dev.baton.server.net.http;

import org.jspecify.annotations.NullMarked;
