package dev.baton.samples.shop;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.yaml.snakeyaml.Yaml;

/**
 * A Java service from {@code compose.yaml}, parsed so that it can be started without containers.
 *
 * @param arguments the command without {@code java}
 * @param environment the environment variables
 */
record ComposeService(List<String> arguments, Map<String, String> environment) {
    private static final String JAR = "/app.jar";

    /**
     * Reads a service.
     *
     * @param text the content of {@code compose.yaml}
     * @param folder the folder of the file
     */
    @SuppressWarnings("unchecked")
    static ComposeService read(String text, Path folder, String name) {
        Map<String, Map<String, Map<String, Object>>> content = new Yaml().load(text);
        Map<String, Object> service =
                Objects.requireNonNull(content.get("services").get(name), name);
        String volume = ((List<String>) service.get("volumes")).get(0);
        Path jar = folder.resolve(volume.substring(0, volume.indexOf(':'))).normalize();

        List<String> command = new ArrayList<>(List.of(((String) service.get("command")).split(" ")));
        command.replaceAll(word -> word.equals(JAR) ? jar.toString() : word);
        if (!command.remove(0).equals("java")) {
            throw new IllegalArgumentException(name + " does not start with java");
        }
        return new ComposeService(command, (Map<String, String>) service.getOrDefault("environment", Map.of()));
    }

    /** Returns this service with additional environment variables. */
    ComposeService with(Map<String, String> variables) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        return new ComposeService(arguments, all);
    }
}
