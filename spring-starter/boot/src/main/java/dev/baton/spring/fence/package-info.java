/** The database fence, which keeps a former holder of a lease from committing once its successor has begun. */
@NullMarked
package dev.baton.spring.fence;

import org.jspecify.annotations.NullMarked;
