package dev.baton.client;

import dev.baton.client.internal.Arguments;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Converts values to and from bytes. Implementations must be stateless and thread-safe.
 *
 * @param <T> the type of the value
 */
public interface DataCodec<T> {
    /** Returns a codec that encodes strings as UTF-8. */
    static DataCodec<String> utf8() {
        return of(text -> text.getBytes(StandardCharsets.UTF_8), bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /** Returns a codec that passes bytes through unchanged. */
    static DataCodec<byte[]> bytes() {
        return of(bytes -> bytes, bytes -> bytes);
    }

    /** Encodes a value. */
    byte[] encode(T value);

    /** Decodes a value. Throws an unchecked exception if the bytes are malformed. */
    T decode(byte[] bytes);

    /** Creates a codec from two functions. */
    static <T> DataCodec<T> of(Function<T, byte[]> encoder, Function<byte[], T> decoder) {
        Objects.requireNonNull(encoder, "encoder");
        Objects.requireNonNull(decoder, "decoder");
        return new DataCodec<>() {
            @Override
            public byte[] encode(T value) {
                return Objects.requireNonNull(encoder.apply(value), "the encoder returned null");
            }

            @Override
            public T decode(byte[] bytes) {
                return Objects.requireNonNull(decoder.apply(bytes), "the decoder returned null");
            }
        };
    }

    /**
     * Returns a codec that also compresses the bytes with gzip. It can still read uncompressed data, so processes do
     * not all have to switch at the same time.
     *
     * @param inflatedBytesMax the maximum size after decompression, which keeps a small znode from exhausting the heap
     */
    default DataCodec<T> compressed(int inflatedBytesMax) {
        Arguments.atLeast("inflatedBytesMax", inflatedBytesMax, 1);
        return of(value -> deflate(encode(value)), bytes -> decode(inflate(bytes, inflatedBytesMax)));
    }

    private static byte[] deflate(byte[] bytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(out)) {
            zip.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static byte[] inflate(byte[] bytes, int inflatedBytesMax) {
        if (bytes.length < 2 || (bytes[0] & 0xFF) != 0x1F || (bytes[1] & 0xFF) != 0x8B) {
            return bytes;
        }
        try (GZIPInputStream zip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            byte[] inflated = zip.readNBytes(inflatedBytesMax);
            if (zip.read() >= 0) {
                throw new IllegalArgumentException("the data inflates to more than " + inflatedBytesMax + " bytes");
            }
            return inflated;
        } catch (IOException e) {
            throw new UncheckedIOException("the data has a gzip header but cannot be decompressed", e);
        }
    }
}
