package dev.baton.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.DataCodec;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConfigTypeTest {
    private static ConfigVersion version(Map<String, String> values) {
        return new ConfigVersion(1, new TreeMap<>(values), "ann", "why", 0, "");
    }

    /** A type whose values are the JSON text. */
    private static final ConfigType<String> TEXT = ConfigType.of(DataCodec.utf8());

    @Test
    void membersBecomeKeysAndKeysBecomeMembers() {
        String json = "{\"empty\":\"\",\"flag\":true,\"list\":[1,"
                + " \"zwölf\",{\"three\":3.10}],\"number\":1.50,\"text\":\"a\\\"b\"}";
        ConfigUpdate update = TEXT.toUpdate(json, "ann", "why");
        SortedMap<String, String> values = update.applyTo(new TreeMap<>());
        assertThat(values)
                .isEqualTo(Map.of(
                        "empty",
                        "",
                        "flag",
                        "true",
                        "list",
                        "[1,\"zwölf\",{\"three\":3.10}]",
                        "number",
                        "1.50",
                        "text",
                        "a\"b"));
        assertThat(TEXT.valueOf(version(values)))
                .isEqualTo("{\"empty\":\"\",\"flag\":\"true\",\"list\":[1,\"zwölf\",{\"three\":3.10}],"
                        + "\"number\":\"1.50\",\"text\":\"a\\\"b\"}");
    }

    /** A string value that looks like JSON must still be a string after it is written and read back. */
    @Test
    void stringsStayStrings() {
        for (String string : new String[] {"[1]", "{}", "\"x\"", "[", "{a}", "\"", "[1] 2", " []", "null", "true"}) {
            String json =
                    new String(ValuesJson.write(new TreeMap<>(Map.of("k", quoted(string)))), StandardCharsets.UTF_8);
            assertThat(json).isEqualTo("{\"k\":" + quoted(string) + "}");
            Map<String, String> values = ValuesJson.read(json.getBytes(StandardCharsets.UTF_8));
            assertThat(new String(ValuesJson.write(new TreeMap<>(values)), StandardCharsets.UTF_8))
                    .isEqualTo(json);
        }
        assertThat(new String(ValuesJson.write(new TreeMap<>(Map.of("k", "[abc"))), StandardCharsets.UTF_8))
                .isEqualTo("{\"k\":\"[abc\"}");
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\"", "\\\"") + "\"";
    }

    @Test
    void anUpdateFromAValueReplacesAllKeysAndOmitsNulls() {
        ConfigUpdate update = TEXT.toUpdate("{\"a\":1,\"gone\":null}", "ann", "why");
        assertThat(update.applyTo(new TreeMap<>(Map.of("a", "0", "gone", "x", "old", "y"))))
                .isEqualTo(Map.of("a", "1"));
    }

    @Test
    void anInvalidValueCannotBePublished() {
        ConfigType<String> checked = TEXT.withCheck(json -> {
            if (json.contains("wrong")) {
                throw new IllegalStateException("wrong is wrong");
            }
        });
        assertThatThrownBy(() -> checked.toUpdate("[1]", "ann", "why")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> checked.toUpdate("{\"a\":\"wrong\"}", "ann", "why"))
                .hasMessage("wrong is wrong");
        assertThatThrownBy(() -> checked.validate(version(Map.of("a", "wrong"))))
                .hasMessage("wrong is wrong");
    }

    @Test
    void anUpdateCanSetAnEmptyValueAndRemovesOnlyNamedKeys() {
        ConfigUpdate update = ConfigUpdate.of(Map.of("a", ""), "ann", "why").withRemoved("b");
        assertThat(update.applyTo(new TreeMap<>(Map.of("a", "1", "b", "2", "c", "3"))))
                .isEqualTo(Map.of("a", "", "c", "3"));
        assertThat(version(Map.of("a", "")).since(version(Map.of())))
                .containsExactly(new ConfigVersion.Difference("a", null, ""));
        assertThatThrownBy(() -> ConfigUpdate.of(Map.of("a", ""), "ann", "why").withRemoved("a"))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
