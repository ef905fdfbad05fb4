package dev.baton.bindings.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.bindings.jdbc.internal.databases.Table;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Does to a database what an administrator would: runs scripts, loads rows, and inspects tables. */
public record TestDatabase(String url) {
    private static final Table PLAIN = new Table("test", "none", 0);
    private static final Set<String> NUMBER_COLUMNS =
            Set.of("nesting", "token", "used_at", "delay_millis", "created_at", "retry_at", "due_at", "rounding_nanos");

    public DataSource source() throws SQLException {
        if (url.startsWith("jdbc:h2:")) {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL(url);
            return source;
        }
        if (url.startsWith("jdbc:postgresql:")) {
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setURL(url);
            return source;
        }
        if (url.startsWith("jdbc:mysql:")) {
            var source = new com.mysql.cj.jdbc.MysqlDataSource();
            source.setURL(url);
            return source;
        }
        return new MariaDbDataSource(url);
    }

    public Connection connect() throws SQLException {
        return DriverManager.getConnection(url);
    }

    /** Returns the database's part in the names of scripts. */
    public String dialect() {
        return url.split(":", -1)[1].replace("mariadb", "mysql");
    }

    public void execute(List<String> statements) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    public void execute(String... statements) throws SQLException {
        execute(List.of(statements));
    }

    /** Returns the statements of a script on the class path; {@code *} in its name stands for the dialect. */
    public List<String> script(String name) throws IOException {
        return List.of(read(name.replace("*", dialect())).strip().split(";"));
    }

    /** Inserts the rows that a released build has written to a table. The database assigns the outbox's IDs. */
    public void load(String commit, String table) throws IOException, SQLException {
        List<String> lines = read("/released/" + commit + "/" + table + ".csv")
                .lines()
                .map(line -> table.equals("baton_outbox") ? line.substring(line.indexOf(',') + 1) : line)
                .toList();
        String[] columns = lines.get(0).split(",", -1);
        String insert = "INSERT INTO " + table + " (" + lines.get(0) + ") VALUES " + Table.placeholders(columns.length);
        try (Connection connection = connect()) {
            for (String line : lines.subList(1, lines.size())) {
                String[] cells = line.split(",", -1);
                Object[] values = new Object[cells.length];
                for (int i = 0; i < cells.length; i++) {
                    values[i] = parse(columns[i], cells[i]);
                }
                PLAIN.execute(connection, insert, values);
            }
        }
    }

    private static Object parse(String column, String cell) {
        if (NUMBER_COLUMNS.contains(column)) {
            return Long.valueOf(cell);
        }
        return cell.startsWith("0x") ? HexFormat.of().parseHex(cell.substring(2)) : cell;
    }

    /** Returns each row of a query as its values, separated by commas. Binary values are read as text. */
    public List<String> rows(String query) throws SQLException {
        try (Connection connection = connect()) {
            return PLAIN.query(connection, query, row -> {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    boolean binary = row.getMetaData().getColumnLabel(i).equalsIgnoreCase("payload");
                    values.add(binary ? new String(row.getBytes(i), UTF_8) : row.getString(i));
                }
                return String.join(",", values);
            });
        }
    }

    /** Describes the columns, the indexes and the constraints of tables. */
    public List<String> describe(String... tables) throws SQLException {
        List<String> facts = new ArrayList<>();
        for (String table : tables) {
            if (dialect().equals("mysql")) {
                facts.add(rows("SHOW CREATE TABLE " + table).get(0).replaceFirst(" AUTO_INCREMENT=\\d+", ""));
            } else {
                facts.addAll(describeByMetadata(dialect().equals("h2") ? table.toUpperCase(Locale.ROOT) : table));
            }
        }
        return facts;
    }

    private List<String> describeByMetadata(String table) throws SQLException {
        String ofTable = " WHERE table_name = '" + table + "'";
        List<String> facts = new ArrayList<>(rows("SELECT table_name, column_name, data_type, character_maximum_length,"
                + " is_nullable, column_default, is_identity FROM information_schema.columns" + ofTable
                + " ORDER BY ordinal_position"));
        facts.addAll(
                rows("SELECT constraint_type FROM information_schema.table_constraints" + ofTable + " ORDER BY 1"));
        Set<String> indexes = new TreeSet<>();
        try (Connection connection = connect()) {
            DatabaseMetaData metadata = connection.getMetaData();
            try (ResultSet index = metadata.getIndexInfo(null, null, table, false, false)) {
                while (index.next()) {
                    String name = index.getBoolean("NON_UNIQUE") ? index.getString("INDEX_NAME") : "unique";
                    indexes.add(name + " " + index.getInt("ORDINAL_POSITION") + " " + index.getString("COLUMN_NAME"));
                }
            }
        }
        facts.addAll(indexes);
        return facts;
    }

    private static String read(String resource) throws IOException {
        try (InputStream in = Objects.requireNonNull(TestDatabase.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
