/** Internal classes shared by the fence and the outbox. Not part of the API. */
@NullMarked
package dev.baton.spring.jdbc;

import org.jspecify.annotations.NullMarked;
