/**
 * Drives the in-memory tree mirrors that back caches and recipes. This package is exported only to the recipes module.
 */
@NullMarked
package dev.baton.client.internal.mirror;

import org.jspecify.annotations.NullMarked;
