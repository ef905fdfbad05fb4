package dev.baton.spring.fence;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the first words of a text's statements tell the fence. Quoting differs between databases and sessions, so any
 * semicolon counts as the end of a statement. A word in a string can thus make the fence do more, but not less.
 *
 * @param kind that of the first statement
 * @param writes whether any statement is a write
 * @param calls whether the first write is a procedure, which PostgreSQL allows to commit in auto-commit mode
 * @param needsNoSnapshot whether a statement before the first write works only if the transaction has not read yet
 * @param mayEnd whether one of several statements commits or rolls back
 */
record SqlText(Kind kind, boolean writes, boolean calls, boolean needsNoSnapshot, boolean mayEnd) {
    static final SqlText QUERY = new SqlText(Kind.OTHER, false, false, false, false);
    static final SqlText WRITE = new SqlText(Kind.OTHER, true, false, false, false);
    static final SqlText SETTING = new SqlText(Kind.SETTING, false, false, false, false);

    /** The last two are MariaDB's prefix for any statement, and its block. */
    private static final Set<String> WRITES = Set.of(
            "insert",
            "update",
            "delete",
            "merge",
            "replace",
            "truncate",
            "call",
            "do",
            "load",
            "copy",
            "execute",
            "set statement",
            "begin not");

    /** WITH is a write only if the text has one of these words anywhere. */
    private static final Pattern CHANGE =
            Pattern.compile("\\b(insert|update|delete|merge)\\b", Pattern.CASE_INSENSITIVE);

    private static final Pattern TO_SAVEPOINT = Pattern.compile("\\sto\\s", Pattern.CASE_INSENSITIVE);

    /** Longer than any word that matters. */
    private static final int WORD_LENGTH_MAX = 12;

    enum Kind {
        /** Takes no snapshot, and may have to come before the first statement that does. */
        SETTING,
        /** Begins a transaction, and leaves it open. */
        BEGIN,
        /** This and the two rollbacks are the whole text. */
        COMMIT,
        ROLLBACK,
        ROLLBACK_TO_SAVEPOINT,
        OTHER
    }

    static SqlText of(String sql) {
        List<String> words = firstWords(sql);
        String first = words.isEmpty() ? "" : words.getFirst();
        boolean hasBlocks = first.equals("do") || first.equals("create");
        boolean withWrites = words.contains("with") && CHANGE.matcher(sql).find();
        boolean writes = false;
        boolean calls = false;
        boolean needsNoSnapshot = false;
        boolean mayEnd = false;
        for (String word : words) {
            if (!writes) {
                calls = word.equals("call") || word.equals("do");
                needsNoSnapshot |= word.equals("lock") || word.equals("set transaction") || begins(word);
            }
            writes |= WRITES.contains(word) || (withWrites && word.equals("with"));
            mayEnd |= word.equals("commit") || rollsBack(word) || (word.equals("end") && !hasBlocks);
        }
        if (mayEnd && words.size() == 1) {
            Kind rollback = TO_SAVEPOINT.matcher(sql).find() ? Kind.ROLLBACK_TO_SAVEPOINT : Kind.ROLLBACK;
            return new SqlText(rollsBack(first) ? rollback : Kind.COMMIT, false, false, false, false);
        }
        Kind kind = switch (first) {
            case "set", "set transaction", "lock", "show", "savepoint" -> Kind.SETTING;
            default -> begins(first) && !mayEnd ? Kind.BEGIN : Kind.OTHER;
        };
        return new SqlText(kind, writes, calls, needsNoSnapshot, mayEnd);
    }

    private static boolean begins(String word) {
        return word.equals("begin") || word.equals("start transaction");
    }

    private static boolean rollsBack(String word) {
        return word.equals("rollback") || word.equals("abort");
    }

    /** Returns what a batch of this text and a further one does. */
    SqlText then(SqlText next) {
        return new SqlText(
                kind == Kind.SETTING ? kind : Kind.OTHER,
                writes || next.writes,
                writes ? calls : next.calls,
                needsNoSnapshot || (!writes && next.needsNoSnapshot),
                mayEnd || ends() || next.mayEnd || next.ends());
    }

    private boolean ends() {
        return kind == Kind.COMMIT || kind == Kind.ROLLBACK || kind == Kind.ROLLBACK_TO_SAVEPOINT;
    }

    /**
     * Returns the first word of each statement in lower case, in one pass. After the first word, a semicolon may be in a
     * string, and so may a comment that follows it. So the text can be in several of the states at once.
     */
    private static List<String> firstWords(String sql) {
        List<String> words = new ArrayList<>(1);
        boolean atStart = true;
        boolean inLine = false;
        int depth = 0;
        for (int i = 0; i < sql.length(); i++) {
            if (!atStart && !inLine && depth == 0 && (i = sql.indexOf(';', i)) < 0) {
                break;
            }
            char c = sql.charAt(i);
            boolean starts = (c == ';' && (atStart || !words.isEmpty())) || (inLine && (c == '\n' || c == '\r'));
            inLine &= c != '\n' && c != '\r';
            if ((atStart || depth > 0) && sql.startsWith("/*", i)) {
                depth++;
                i++;
            } else if (depth > 0 && sql.startsWith("*/", i)) {
                depth--;
                i++;
                starts = true; // at any depth, because only PostgreSQL nests comments
            } else if (atStart && Character.isLetter(c)) {
                words.add(phraseAt(sql, i));
            } else if (atStart) {
                inLine |= c == '#' || sql.startsWith("--", i);
                starts |= Character.isWhitespace(c) || "({?=\uFEFF".indexOf(c) >= 0; // as in {? = call f()}, or a BOM
            }
            atStart = starts;
        }
        return words;
    }

    /** Includes the second word where it changes the meaning. */
    private static String phraseAt(String sql, int start) {
        String word = wordAt(sql, start);
        if (!word.equals("set") && !word.equals("start") && !word.equals("begin")) {
            return word;
        }
        int next = start + word.length();
        while (next < sql.length() && Character.isWhitespace(sql.charAt(next))) {
            next++;
        }
        String phrase = word + " " + wordAt(sql, next);
        return switch (phrase) {
            case "set transaction", "set statement", "start transaction", "begin not" -> phrase;
            default -> word;
        };
    }

    private static String wordAt(String sql, int start) {
        int end = start;
        while (end < Math.min(sql.length(), start + WORD_LENGTH_MAX)
                && Character.isUnicodeIdentifierPart(sql.charAt(end))) {
            end++;
        }
        return sql.substring(start, end).toLowerCase(Locale.ROOT);
    }
}
