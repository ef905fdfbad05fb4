/**
 * Sends input that no correct client sends. The server replies with an error or closes that connection, and continues
 * to serve the other clients.
 */
@NullMarked
package dev.baton.integration.abuse;

import org.jspecify.annotations.NullMarked;
