package dev.baton.wire.io;

/** Decodes records of one type. */
@FunctionalInterface
public interface WireDecoder<T> {
    /**
     * Reads one record at the reader's position and advances the reader past it.
     *
     * @throws MalformedRecordException if the remaining bytes do not start with such a record
     */
    T read(WireReader in);
}
