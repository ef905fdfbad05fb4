/** Tests of the web console in a browser. */
@NullMarked
package dev.baton.integration.console;

import org.jspecify.annotations.NullMarked;
