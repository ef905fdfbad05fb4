package dev.baton.wire.certificate;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Wraps private keys of older formats in PKCS#8 (RFC 5208), the only format that the JDK decodes. */
final class Pkcs8 {
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;

    /** The tag of the curve in a SEC1 key (RFC 5915). */
    private static final int PARAMETERS = 0xA0;

    /** The flag for DER's long form, in which the first length byte gives the number of length bytes that follow. */
    private static final int LONG_FORM = 0x80;

    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] NO_PARAMETERS = HexFormat.of().parseHex("0500");
    private static final byte[] RSA_OID = HexFormat.of().parseHex("06092a864886f70d010101");
    private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8() {}

    static byte[] fromPkcs1(byte[] key) {
        return wrap(RSA_OID, NO_PARAMETERS, key);
    }

    static byte[] fromSec1(byte[] key) throws KeyFileException {
        try {
            ByteBuffer outer = ByteBuffer.wrap(key);
            outer.get(); // skip the tag of the enclosing sequence
            ByteBuffer fields = ByteBuffer.wrap(content(outer));
            while (true) {
                int tag = Byte.toUnsignedInt(fields.get());
                byte[] content = content(fields);
                if (tag == PARAMETERS) {
                    return wrap(EC_OID, content, key);
                }
            }
        } catch (BufferUnderflowException e) {
            throw new KeyFileException("contains an EC key that is corrupt or has no named curve", e);
        }
    }

    private static byte[] wrap(byte[] algorithm, byte[] parameters, byte[] key) {
        return element(SEQUENCE, VERSION_0, element(SEQUENCE, algorithm, parameters), element(OCTET_STRING, key));
    }

    /** Reads the length and the content of a DER element whose tag has been read. */
    private static byte[] content(ByteBuffer in) {
        int first = Byte.toUnsignedInt(in.get());
        int length = first < LONG_FORM ? first : 0;
        for (int i = LONG_FORM; i < first; i++) {
            length = (length << Byte.SIZE) | Byte.toUnsignedInt(in.get());
        }
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }

    private static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < LONG_FORM) {
            out.write(length);
        } else {
            int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(LONG_FORM | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >>> (i * Byte.SIZE));
            }
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
