package dev.baton.bindings.jdbc.internal.databases;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * Creates, checks and upgrades the tables of the fence or of the outbox. Their columns tell the version. Unknown columns
 * are accepted, because a later release only adds, and runs beside this one.
 *
 * @param table the main table
 * @param suffixes what the name of each table adds to that of the main one
 * @param steps the upgrades, oldest first
 */
public record Schema(Table table, List<String> suffixes, List<Step> steps) {
    private static final String DIRECTORY = "dev/baton/bindings/jdbc";
    private static final long PAUSE_MILLIS_MAX = 2_000;

    /**
     * An upgrade to the next version, with a script such as {@code outbox-h2-1-to-2.sql} for each database.
     *
     * @param suffix identifies the table that has the column
     * @param column the column that the script's last statement adds or drops, so that an interrupted step is missing
     * @param onlyAdds whether the release before can run beside the result. Only such a step is applied automatically.
     *     Any other one drops the column
     */
    public record Step(int from, String suffix, String column, boolean onlyAdds) {}

    /** Says that a table lacks a step. Applications get it as an {@code OutdatedTableException}. */
    public static final class Outdated extends SQLException {
        private static final long serialVersionUID = 1L;

        private Outdated(String message) {
            super(message);
        }

        /** Keeps the codes of the failed upgrade, which tell whether another attempt can succeed. */
        private Outdated(String message, SQLException cause) {
            super(message, cause.getSQLState(), cause.getErrorCode(), cause);
        }
    }

    /** Fails if a table that exists lacks a step. The connection must be in a transaction. */
    public void check(Connection connection) throws SQLException {
        List<Step> missing = missingSteps(connection);
        if (!missing.isEmpty()) {
            throw new Outdated(advice(Product.of(connection), missing));
        }
    }

    /** Applies the steps that only add, and fails if the tables lack another one. A step needs all the tables. */
    public void upgrade(DataSource database) throws SQLException {
        retryWhileBusy(database, connection -> {
            List<Step> missing = automaticSteps(connection);
            if (!missing.isEmpty() && allExist(connection, table)) {
                apply(connection, missing);
            }
        });
    }

    /**
     * Upgrades the tables, and creates the missing ones. Looks before it changes anything, because even PostgreSQL's
     * CREATE INDEX IF NOT EXISTS blocks writers.
     */
    public void create(DataSource database) throws SQLException {
        retryWhileBusy(database, connection -> {
            String script = script(Product.of(connection), "");
            // Tables further along the search path may be those of another application.
            Table own = table.inSchema(connection, connection.getSchema());
            List<Step> missing = columns(connection, own.name()).isEmpty() ? List.of() : automaticSteps(connection);
            if (!allExist(connection, own)) {
                run(connection, script);
            }
            apply(connection, missing);
        });
    }

    private boolean allExist(Connection connection, Table main) throws SQLException {
        for (String suffix : suffixes) {
            if (columns(connection, main + suffix).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Runs work in a transaction. While other sessions are in the way, tries again until the table's timeout. */
    private void retryWhileBusy(DataSource database, Table.Work work) throws SQLException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                Table.inTransaction(database, work);
                return;
            } catch (SQLException e) {
                long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                boolean busy = SqlErrors.isBusy(e);
                if (!busy
                        || elapsedMillis > TimeUnit.SECONDS.toMillis(table.timeoutSeconds())
                        || !pause(elapsedMillis)) {
                    throw e;
                }
            }
        }
    }

    /** Leaves the tables to the writers for a while. Returns false if the thread is interrupted. */
    private static boolean pause(long elapsedMillis) {
        try {
            Thread.sleep(Math.min(elapsedMillis + 1, PAUSE_MILLIS_MAX));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns the missing steps, and fails unless all of them only add. */
    private List<Step> automaticSteps(Connection connection) throws SQLException {
        List<Step> missing = missingSteps(connection);
        if (!missing.stream().allMatch(Step::onlyAdds)) {
            throw new Outdated(advice(Product.of(connection), missing));
        }
        return missing;
    }

    private void apply(Connection connection, List<Step> missing) throws SQLException {
        Product product = Product.of(connection);
        try {
            for (Step step : missing) {
                run(connection, script(product, step));
            }
        } catch (SQLException e) {
            throw new Outdated(advice(product, missing) + ". The automatic upgrade failed: " + e.getMessage(), e);
        }
    }

    private List<Step> missingSteps(Connection connection) throws SQLException {
        List<Step> missing = new ArrayList<>();
        for (Step step : steps) {
            Set<String> columns = columns(connection, table + step.suffix());
            if (!columns.isEmpty() && columns.contains(step.column()) != step.onlyAdds()) {
                missing.add(step);
            }
        }
        return missing;
    }

    /** Returns the names of a table's columns in lower case, or none if the table does not exist. */
    private static Set<String> columns(Connection connection, String name) throws SQLException {
        Set<String> names = new HashSet<>();
        Savepoint before = connection.setSavepoint();
        // Not a prepared statement, which PostgreSQL would cache, and reject once the columns have changed.
        try (Statement statement = connection.createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM " + name + " WHERE 1 = 0")) {
            for (int i = 1; i <= none.getMetaData().getColumnCount(); i++) {
                names.add(none.getMetaData().getColumnName(i).toLowerCase(Locale.ROOT));
            }
        } catch (SQLException e) {
            if (!SqlErrors.isMissingTable(e)) {
                throw e;
            }
        }
        // In PostgreSQL, this makes the transaction usable after an error. It also releases the query's lock, for which
        // instances that upgrade together would wait in a circle.
        connection.rollback(before);
        return names;
    }

    private String advice(Product product, List<Step> missing) {
        List<String> scripts =
                missing.stream().map(step -> script(product, step)).toList();
        return "the table " + table + " has version " + missing.get(0).from() + ", which this release cannot use. "
                + (missing.stream().allMatch(Step::onlyAdds) ? "Run " : "Stop the instances that use it, and run ")
                + String.join(" and then ", scripts) + " from " + DIRECTORY + " in baton-client-bindings";
    }

    private String script(Product product, Step step) {
        return script(product, "-" + step.from() + "-to-" + (step.from() + 1));
    }

    private String script(Product product, String ending) {
        return table.kind() + "-" + product.scriptName() + ending + ".sql";
    }

    private void run(Connection connection, String script) throws SQLException {
        Dialect.of(connection).runScript(connection, table, statements(script));
    }

    /** Returns the statements of a script without comments, and with the name of this table. */
    private List<String> statements(String script) {
        try (InputStream in =
                Objects.requireNonNull(Schema.class.getResourceAsStream("/" + DIRECTORY + "/" + script), script)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceAll("--.*", "");
            // The name of an index cannot be qualified with a schema.
            String renamed = Pattern.compile("(INDEX (IF NOT EXISTS )?)?baton_" + table.kind())
                    .matcher(text)
                    .replaceAll(name -> name.group(1) == null
                            ? table.name()
                            : "$1" + table.name().replace('.', '_'));
            return List.of(renamed.strip().split(";"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
