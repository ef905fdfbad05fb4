/** Tests of the web console in a browser. */
@NullMarked
package dev.baton.conformance.console;

import org.jspecify.annotations.NullMarked;
