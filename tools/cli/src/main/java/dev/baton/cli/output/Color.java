package dev.baton.cli.output;

/** The colors that highlight text that needs the operator's attention. */
public enum Color {
    NONE(""),
    YELLOW("\033[33m"),
    RED("\033[31m");

    private final String sequence;

    Color(String sequence) {
        this.sequence = sequence;
    }

    String apply(String text) {
        return this == NONE ? text : sequence + text + "\033[0m";
    }
}
