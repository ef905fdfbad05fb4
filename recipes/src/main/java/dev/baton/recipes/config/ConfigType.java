package dev.baton.recipes.config;

import dev.baton.client.DataCodec;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Converts between a configuration and a typed value, such as a record. Each property maps to one key. Thread-safe.
 *
 * <pre>{@code
 * record Shop(int tax, Duration timeout, List<String> countries) {}
 *
 * ConfigType<Shop> shop = ConfigType.of(JacksonCodec.of(mapper, Shop.class));
 * ConfigStore store = ConfigStore.on(client, "/config/shop").withValidator(shop::validate);
 * store.publish(shop.toUpdate(new Shop(19, timeout, countries), "ann", "new year"));
 * }</pre>
 *
 * <p>The codec must write a JSON object. Strings, numbers and booleans are stored as plain text, so that an operator
 * can also publish individual keys. Objects and lists remain JSON. When decoding, the codec receives all plain values
 * as strings, which Jackson converts to numbers where the type requires it.
 *
 * <p>During a deployment, instances read values with unknown or missing fields, so the codec should accept both. With
 * Jackson 2, disable {@code FAIL_ON_UNKNOWN_PROPERTIES}; with Jackson 3, disable {@code FAIL_ON_NULL_FOR_PRIMITIVES}.
 *
 * @param <T> the type of the value
 */
public final class ConfigType<T> {
    private final DataCodec<T> codec;
    private final Consumer<T> check;

    private ConfigType(DataCodec<T> codec, Consumer<T> check) {
        this.codec = codec;
        this.check = check;
    }

    /** Returns a type that uses the given codec, which must write a JSON object. */
    public static <T> ConfigType<T> of(DataCodec<T> codec) {
        Objects.requireNonNull(codec, "codec");
        return new ConfigType<>(codec, value -> {});
    }

    /** Sets a validation check, which throws an exception to prevent a value from being published or used. */
    public ConfigType<T> withCheck(Consumer<T> newCheck) {
        Objects.requireNonNull(newCheck, "check");
        return new ConfigType<>(codec, newCheck);
    }

    /** Converts a version to a value. Exceptions from the codec or the check are propagated. */
    public T valueOf(ConfigVersion version) {
        T value = codec.decode(ValuesJson.write(version.values()));
        check.accept(value);
        return value;
    }

    /** Throws an exception if a version cannot be converted. Pass this method to {@link ConfigStore#withValidator}. */
    public void validate(ConfigVersion version) {
        valueOf(version);
    }

    /**
     * Returns an update that replaces the whole configuration with the given value.
     *
     * @throws RuntimeException if the codec or the check throws it, including when the codec cannot decode its own
     *     output
     */
    public ConfigUpdate toUpdate(T value, String author, String reason) {
        ConfigUpdate update = ConfigUpdate.replaceAll(ValuesJson.read(codec.encode(value)), author, reason);
        validate(new ConfigVersion(1, update.applyTo(ConfigVersion.NONE.values()), author, reason, 0, ""));
        return update;
    }
}
