package dev.baton.cli.output;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes how to print rows of a type: the columns of the table, and the fields of the JSON objects.
 *
 * @param <T> the type of a row
 */
public final class Table<T> {
    private static final String GAP = "  ";

    private final List<Column<T>> columns = new ArrayList<>();
    private final Map<String, Function<T, Color>> colors = new HashMap<>();
    private int columnsMin = Integer.MAX_VALUE;

    /**
     * A table column.
     *
     * @param title the heading, or null if the field appears only in the machine-readable formats
     * @param value extracts the value, which is a string, number, boolean, list, map, or null
     * @param text formats the value for the table
     */
    private record Column<T>(
            String key, @Nullable String title, Function<T, @Nullable Object> value, Function<T, String> text) {}

    /** Adds a column that displays its value as is. A null is shown as {@code -}. */
    public Table<T> column(String title, String key, Function<T, @Nullable Object> value) {
        return column(title, key, value, row -> {
            Object plain = value.apply(row);
            return plain == null ? "-" : plain.toString();
        });
    }

    /** Adds a column that has separate display text for the table format. */
    public Table<T> column(String title, String key, Function<T, @Nullable Object> value, Function<T, String> text) {
        columns.add(new Column<>(key, title, value, text));
        return this;
    }

    /** Adds a field that only the machine-readable formats include. */
    public Table<T> field(String key, Function<T, @Nullable Object> value) {
        columns.add(new Column<>(key, null, value, row -> ""));
        return this;
    }

    /** Sets the function that colors each cell of the most recently added column. */
    public Table<T> color(Function<T, Color> color) {
        colors.put(columns.get(columns.size() - 1).key(), color);
        return this;
    }

    /** Marks the columns added after this call as optional. A narrow terminal drops them, starting from the right. */
    public Table<T> optionalColumns() {
        columnsMin = columns.size();
        return this;
    }

    /** Returns a row's fields as the machine-readable formats print them. */
    public Map<String, @Nullable Object> object(T row) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        columns.forEach(column -> object.put(column.key(), column.value().apply(row)));
        return object;
    }

    /**
     * Returns the heading and the rows, with aligned columns.
     *
     * @param widthMax the width of the terminal, or 0 for no limit
     */
    String text(List<T> rows, int widthMax, boolean hasColors) {
        List<Column<T>> shown =
                columns.stream().filter(column -> column.title() != null).toList();
        List<List<String>> lines = new ArrayList<>();
        lines.add(shown.stream().map(column -> String.valueOf(column.title())).toList());
        rows.forEach(row -> lines.add(shown.stream()
                .map(column -> Printer.oneLine(column.text().apply(row)))
                .toList()));
        int[] widths = new int[shown.size()];
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        int count = fittingColumns(widths, widthMax);
        StringBuilder out = new StringBuilder();
        for (int line = 0; line < lines.size(); line++) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < count; i++) {
                String cell = lines.get(line).get(i);
                Function<T, Color> color =
                        hasColors && line > 0 ? colors.get(shown.get(i).key()) : null;
                text.append(
                        color == null ? cell : color.apply(rows.get(line - 1)).apply(cell));
                text.append(" ".repeat(widths[i] - cell.length())).append(GAP);
            }
            out.append(text.toString().stripTrailing()).append('\n');
        }
        return out.toString();
    }

    private int fittingColumns(int[] widths, int widthMax) {
        int width = -GAP.length();
        for (int i = 0; i < widths.length; i++) {
            width += GAP.length() + widths[i];
            if (widthMax > 0 && width > widthMax && i >= columnsMin) {
                return i;
            }
        }
        return widths.length;
    }
}
