package dev.baton.bindings.jdbc.internal.databases;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** An SQL expression with its parameters. */
public record Expression(String sql, List<Object> parameters) {
    public static Expression of(String sql, Object... parameters) {
        return new Expression(sql, List.of(parameters));
    }

    /** Combines two conditions, neither of which may have an OR outside parentheses. */
    public Expression and(Expression other) {
        return new Expression(
                sql + " AND " + other.sql,
                Stream.concat(parameters.stream(), other.parameters.stream()).toList());
    }

    /** Replaces the placeholders with the parameters, all of which must be integers. */
    public Expression withNumbersInline() {
        return of(String.format(Locale.ROOT, sql.replace("?", "%d"), parameters.toArray()));
    }
}
