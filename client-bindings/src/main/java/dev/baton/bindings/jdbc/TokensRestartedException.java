package dev.baton.bindings.jdbc;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import dev.baton.recipes.ExclusiveHold;
import java.io.Serial;

/**
 * Thrown when the ensemble confirms that this client is the current holder, but the fence table contains a larger
 * token. This ensemble did not issue that token: either it was rebuilt or restored from old data files, or the database
 * is also used with another ensemble. Acquiring the lock again does not help.
 */
public final class TokensRestartedException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    TokensRestartedException(ExclusiveHold hold, long storedToken, String table) {
        super(
                "this client is the current holder with token " + hold.fencingToken() + ", but the table " + table
                        + " has the larger token " + storedToken + ". The ensemble was rebuilt and its tokens"
                        + " restarted, or another ensemble uses this database. Make sure that no application still uses"
                        + " the other ensemble, then run 'DELETE FROM " + table + "'."
                        + " To keep tokens growing, rebuild an ensemble with 'baton init --above-token'",
                new ErrorContext("fence", hold.serverPath(), 0),
                Applied.NO,
                null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
