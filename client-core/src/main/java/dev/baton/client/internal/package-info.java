/** Client utilities shared with caches and recipes. Exported only to the recipes and the test kit. */
@NullMarked
package dev.baton.client.internal;

import org.jspecify.annotations.NullMarked;
