/** JSON codecs for znode data, based on Jackson 2 or 3. The application must provide jackson-databind. */
@NullMarked
package dev.baton.bindings.json;

import org.jspecify.annotations.NullMarked;
