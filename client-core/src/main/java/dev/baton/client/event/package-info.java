/** Watch events, connection state changes, and their listeners. */
@NullMarked
package dev.baton.client.event;

import org.jspecify.annotations.NullMarked;
