/** What the JSON codecs share with the starter: writing a value without losing its data. */
@NullMarked
package dev.baton.bindings.json.internal;

import org.jspecify.annotations.NullMarked;
