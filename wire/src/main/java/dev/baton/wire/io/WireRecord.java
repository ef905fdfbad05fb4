package dev.baton.wire.io;

/** A value that is encoded as its fields in order, without tags or padding. Implementations are immutable. */
public interface WireRecord {
    /** Appends this record's fields. Fails only if memory is exhausted. */
    void writeTo(WireWriter out);
}
