/** Tests a release: the files that it has, and what users can do with them. */
@org.jspecify.annotations.NullMarked
package dev.baton.release;
