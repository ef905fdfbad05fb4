package dev.baton.server.config;

import java.util.Collection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Suggests the option that a misspelled key was probably meant to be. */
final class KeySuggestion {
    private static final int TYPO_DISTANCE_MAX = 3;

    private KeySuggestion() {}

    /** Returns the candidate with the smallest edit distance, ignoring case, or null if all of them differ too much. */
    static @Nullable String nearest(String word, Collection<String> candidates) {
        String best = null;
        int bestDistance = Math.max(2, word.length() / 3) + 1;
        for (String candidate : candidates) {
            int distance = distance(word.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
            if (distance < bestDistance) {
                best = candidate;
                bestDistance = distance;
            }
        }
        return best;
    }

    /** Returns whether a word is too close to a key to be a different setting, such as one of a newer release. */
    static boolean isTypo(String word, String key) {
        return distance(word.toLowerCase(Locale.ROOT), key.toLowerCase(Locale.ROOT)) <= TYPO_DISTANCE_MAX;
    }

    /** Returns the edit distance between two words: the number of insertions, deletions and substitutions needed. */
    static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }
}
