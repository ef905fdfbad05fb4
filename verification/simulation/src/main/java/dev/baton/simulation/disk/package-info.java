/**
 * The disk of one member. It simulates only the device: which bytes and names survive a power cut, how long a sync
 * takes, and errors. The storage on it is the production code.
 */
@NullMarked
package dev.baton.simulation.disk;

import org.jspecify.annotations.NullMarked;
