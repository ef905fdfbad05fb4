package dev.baton.spring.config;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/**
 * One source of properties in the ensemble.
 *
 * @param kind the format of the znodes
 * @param path the path of the znode or subtree
 * @param profiles the profiles of the application, which select the applicable sections of a multi-document file
 */
record ConfigSource(Kind kind, String path, List<String> profiles) {
    enum Kind {
        /**
         * One of the default subtrees that a plain {@code baton:} import reads. Unlike a {@link #SUBTREE}, it need not
         * exist.
         */
        CONTEXT,
        /**
         * A subtree that the import names explicitly, holding either one property per znode or the versions of a
         * {@code ConfigStore}.
         */
        SUBTREE,
        /** A znode that holds a YAML document. */
        YAML,
        /** A znode that holds a properties document. */
        PROPERTIES
    }

    boolean isDocument() {
        return kind == Kind.YAML || kind == Kind.PROPERTIES;
    }

    /** Returns the name of the property source, which the actuator shows. */
    String propertySourceName() {
        return "baton " + label() + " " + path;
    }

    /** Returns the name of the file with the last known properties. Different paths have different files. */
    String fileName() {
        String escaped = path.substring(1).replace("%", "%25").replace("_", "%5F");
        // Include the profiles in the file name, because a document's local copy contains only the sections for those
        // profiles.
        String selection = isDocument()
                ? "@" + URLEncoder.encode(String.join(" ", new TreeSet<>(profiles)), StandardCharsets.UTF_8)
                : "";
        return escaped.replace('/', '_') + selection + "." + label() + ".properties";
    }

    private String label() {
        return kind == Kind.CONTEXT ? "znodes" : kind.name().toLowerCase(Locale.ROOT);
    }
}
