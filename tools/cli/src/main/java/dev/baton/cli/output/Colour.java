package dev.baton.cli.output;

/** Marks a text that needs the attention of the operator. */
public enum Colour {
    NONE(""),
    YELLOW("\033[33m"),
    RED("\033[31m");

    private final String sequence;

    Colour(String sequence) {
        this.sequence = sequence;
    }

    String apply(String text) {
        return this == NONE ? text : sequence + text + "\033[0m";
    }
}
