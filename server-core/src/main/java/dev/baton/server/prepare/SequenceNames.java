package dev.baton.server.prepare;

/** Formats the suffix of a sequential znode: the parent's count of created children, padded to ten characters. */
final class SequenceNames {
    private static final int WIDTH = 10;

    private SequenceNames() {}

    /**
     * Returns the path with its suffix. After an overflow the count keeps its minus sign, which takes one of the ten
     * places.
     */
    static String append(String path, int count) {
        String digits = Long.toString(Math.abs((long) count));
        StringBuilder name = new StringBuilder(path.length() + WIDTH + 1).append(path);
        int zeros = WIDTH - digits.length();
        if (count < 0) {
            name.append('-');
            zeros--;
        }
        for (int i = 0; i < zeros; i++) {
            name.append('0');
        }
        return name.append(digits).toString();
    }
}
