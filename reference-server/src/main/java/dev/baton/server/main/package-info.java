/** The command line of the server and the health check of its container. Only this package exits the process. */
@NullMarked
package dev.baton.server.main;

import org.jspecify.annotations.NullMarked;
