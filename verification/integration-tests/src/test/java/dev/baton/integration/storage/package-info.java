/**
 * Tests the files on disk. Each kind of server serves the data that the other has written, and loses no acknowledged
 * write.
 */
@NullMarked
package dev.baton.integration.storage;

import org.jspecify.annotations.NullMarked;
