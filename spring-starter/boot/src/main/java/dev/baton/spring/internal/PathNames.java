package dev.baton.spring.internal;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Converts arbitrary text to znode names. */
public final class PathNames {
    private static final String PLAIN = "-_.~:@+=,";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private PathNames() {}

    /** Returns the path of a child. The name is not changed. */
    public static String child(String parent, String name) {
        return (parent.equals("/") ? "" : parent) + "/" + name;
    }

    /** Returns a single path element, which keeps letters, digits and {@code -_.~:@+=,} and percent-encodes the rest. */
    public static String encode(String key) {
        boolean onlyDots = key.equals(".") || key.equals("..");
        StringBuilder name = new StringBuilder(key.length());
        for (byte b : key.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (b & 0xff);
            boolean plain = c < 0x80 && (Character.isLetterOrDigit(c) || PLAIN.indexOf(c) >= 0);
            if (plain && !onlyDots) {
                name.append(c);
            } else {
                name.append('%').append(HEX.toHexDigits(b));
            }
        }
        return name.toString();
    }
}
