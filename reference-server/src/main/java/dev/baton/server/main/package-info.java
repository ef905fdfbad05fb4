/** The server's command line and its container health check. Only this package exits the process. */
@NullMarked
package dev.baton.server.main;

import org.jspecify.annotations.NullMarked;
