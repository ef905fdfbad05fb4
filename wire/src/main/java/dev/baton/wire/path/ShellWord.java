package dev.baton.wire.path;

/** Quotes the paths and other words of a command that a message suggests, so that an operator can paste it. */
public final class ShellWord {
    private ShellWord() {}

    /** Quotes a word for a system shell or {@code baton shell}, if it needs that. */
    public static String quoted(String word) {
        if (word.matches("[\\w/.:@%+,=-]+")) {
            return word;
        }
        // Escape each quote outside the quotes, and also each backslash that fish would interpret inside them.
        return "'" + word.replaceAll("'|\\\\(?=['\\\\]|$)", "'\\\\$0'") + "'";
    }
}
