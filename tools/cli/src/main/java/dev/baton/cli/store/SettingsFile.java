package dev.baton.cli.store;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Reads a YAML or properties file. The keys are those that Spring Boot uses, such as {@code shop.cities[0]}. */
final class SettingsFile {
    private SettingsFile() {}

    static Map<String, String> read(Path file) throws IOException {
        String name = file.toString();
        Map<String, String> values = new TreeMap<>();
        if (name.endsWith(".yaml") || name.endsWith(".yml")) {
            try (YAMLParser parser = new YAMLFactory().createParser(Files.readString(file))) {
                if (parser.nextToken() != JsonToken.START_OBJECT) {
                    throw unsupported(file, "no keys");
                }
                flatten(file, parser, "", values);
                if (parser.nextToken() != null) {
                    throw unsupported(file, "several documents");
                }
            }
        } else if (name.endsWith(".properties")) {
            // some Windows editors write a byte order mark, which would become part of the first key
            String text = Files.readString(file).replaceFirst("^\uFEFF", "");
            if (text.lines().anyMatch(line -> line.strip().matches("[#!]---"))) {
                throw unsupported(file, "several documents");
            }
            Properties properties = new Properties();
            properties.load(new StringReader(text));
            properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        } else {
            throw new CommandException(
                    ExitCode.USAGE, "The name of " + file + " must end in .yaml, .yml or .properties.");
        }
        return values;
    }

    /** Adds the value at the parser's current token, flattening any nested values into separate keys. */
    private static void flatten(Path file, YAMLParser parser, String key, Map<String, String> values)
            throws IOException {
        if (parser.isCurrentAlias()) {
            // Reject aliases, since this parser would return the anchor's name as the value.
            throw unsupported(file, "an alias at " + key);
        }
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                flatten(file, parser, key.isEmpty() || name.startsWith("[") ? key + name : key + "." + name, values);
            }
        } else if (token == JsonToken.START_ARRAY) {
            int index = 0;
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                flatten(file, parser, key + "[" + index++ + "]", values);
            }
            if (index == 0) {
                values.put(key, "");
            }
        } else {
            values.put(key, token == JsonToken.VALUE_NULL ? "" : parser.getText());
        }
    }

    private static CommandException unsupported(Path file, String what) {
        return new CommandException(ExitCode.USAGE, "Cannot publish " + file + ": it has " + what + ".");
    }
}
