/** Tests the published jars in programs that use them. */
@org.jspecify.annotations.NullMarked
package dev.baton.integration.packaging;
