/**
 * Reads and writes the protocol's primitive types in byte arrays. This package knows nothing about specific records or
 * operations, never blocks, and never allocates memory for a length that exceeds the remaining input.
 */
@NullMarked
package dev.baton.wire.io;

import org.jspecify.annotations.NullMarked;
