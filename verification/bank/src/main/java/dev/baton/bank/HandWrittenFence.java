package dev.baton.bank;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** The fence for the libraries that have a token but no fence. It needs the column {@code account.token}. */
final class HandWrittenFence {
    private HandWrittenFence() {}

    /** Stores the token, and returns false if the account already has a larger one. */
    static boolean raise(Connection transaction, int account, long token) throws SQLException {
        String sql = "update account set token = ? where id = ? and token <= ?";
        try (PreparedStatement update = transaction.prepareStatement(sql)) {
            update.setLong(1, token);
            update.setInt(2, account);
            update.setLong(3, token);
            return update.executeUpdate() == 1;
        }
    }
}
