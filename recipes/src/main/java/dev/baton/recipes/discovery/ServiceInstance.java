package dev.baton.recipes.discovery;

import dev.baton.client.DataCodec;
import dev.baton.client.internal.Arguments;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One instance of a service, as it is registered. Immutable: each {@code with} method returns a modified copy. */
public final class ServiceInstance {
    static final int WEIGHT_DEFAULT = 100;
    private static final int WEIGHT_MAX = 1000;
    private static final int PORT_MAX = 65_535;

    private final String name;
    private final String id;
    private final String address;
    private final @Nullable Integer port;
    private final @Nullable Integer sslPort;
    private final @Nullable String payload;
    private final long registrationTimeMillis;
    private final ServiceType type;
    private final @Nullable String uriSpec;
    private final InstanceState state;
    private final String zone;
    private final int weight;

    /**
     * A builder for the name, id and address of an instance. Use the instance's {@code with} methods for everything
     * else.
     */
    public static final class Builder {
        String name = "";
        String id = "";

        @Nullable
        String address = "";

        @Nullable
        Integer port;

        @Nullable
        Integer sslPort;

        @Nullable
        String payload;

        long registrationTimeMillis;
        ServiceType type = ServiceType.DYNAMIC;

        @Nullable
        String uriSpec;

        InstanceState state = InstanceState.UP;
        String zone = "";
        int weight = WEIGHT_DEFAULT;

        Builder() {}

        /** Sets the name of the service. As in Curator, it can be a path, such as {@code eu/shop}. */
        public Builder name(String newName) {
            name = checkName(Arguments.notBlank("service name", newName));
            return this;
        }

        /** Sets the id, which must be unique within the service. The default is a random id. */
        public Builder id(String newId) {
            id = Arguments.name("instance id", newId);
            return this;
        }

        /** Sets the host name or IP address. There is no default. */
        public Builder host(String newHost) {
            boolean bracketedIpv6 = Objects.requireNonNull(newHost, "host").startsWith("[")
                    && newHost.endsWith("]")
                    && Arguments.isIpv6(newHost.substring(1, newHost.length() - 1));
            address = bracketedIpv6 ? newHost : Arguments.host(newHost);
            return this;
        }

        /** Sets the plaintext port. By default there is none. */
        public Builder port(int newPort) {
            port = checkPort("port", newPort);
            return this;
        }

        /** Returns the instance. */
        public ServiceInstance build() {
            return new ServiceInstance(this);
        }
    }

    private ServiceInstance(Builder builder) {
        // Validate less strictly than the builder's setters, because instances registered by other clients may have a
        // blank host, for example.
        name = checkName(builder.name);
        id = Arguments.segment("instance id", builder.id);
        address = Objects.requireNonNull(builder.address, "an instance needs a host");
        port = checkPort("port", builder.port);
        sslPort = checkPort("sslPort", builder.sslPort);
        payload = builder.payload;
        registrationTimeMillis = builder.registrationTimeMillis;
        type = Objects.requireNonNull(builder.type, "type");
        uriSpec = builder.uriSpec;
        state = Objects.requireNonNull(builder.state, "state");
        zone = Objects.requireNonNull(builder.zone, "zone");
        weight = Arguments.between("weight", builder.weight, 1, WEIGHT_MAX);
    }

    /** Validates a service name: one or more path segments, with an optional leading slash. */
    static String checkName(String name) {
        for (String segment : relativePath(name).split("/", -1)) {
            Arguments.segment("service name", segment);
        }
        return name;
    }

    /** Returns the default path of a service, relative to the registry. */
    static String relativePath(String name) {
        return name.startsWith("/") ? name.substring(1) : name;
    }

    private static @Nullable Integer checkPort(String what, @Nullable Integer port) {
        return port == null ? null : Integer.valueOf(Arguments.between(what, port, 0, PORT_MAX));
    }

    /**
     * Returns an instance that is {@link InstanceState#UP} and of type {@link ServiceType#DYNAMIC}.
     *
     * @param name the name of the service
     * @param id the id, which must be unique within the service and should stay the same across restarts
     * @param host a host name or an IP address
     * @param port the plaintext port
     */
    public static ServiceInstance of(String name, String id, String host, int port) {
        return builder().name(name).host(host).id(id).port(port).build();
    }

    /** Like {@link #of(String, String, String, int)}, but with a random id. */
    public static ServiceInstance of(String name, String host, int port) {
        return builder().name(name).host(host).port(port).build();
    }

    /** Returns a builder, which unlike {@link #of(String, String, int)} can create an instance with only a TLS port. */
    public static Builder builder() {
        Builder builder = new Builder().id(UUID.randomUUID().toString());
        builder.address = null;
        builder.registrationTimeMillis = System.currentTimeMillis();
        return builder;
    }

    ServiceInstance with(Consumer<Builder> change) {
        Builder builder = new Builder();
        builder.name = name;
        builder.id = id;
        builder.address = address;
        builder.port = port;
        builder.sslPort = sslPort;
        builder.payload = payload;
        builder.registrationTimeMillis = registrationTimeMillis;
        builder.type = type;
        builder.uriSpec = uriSpec;
        builder.state = state;
        builder.zone = zone;
        builder.weight = weight;
        change.accept(builder);
        return builder.build();
    }

    /** Sets the state, which determines whether clients send requests to the instance. */
    public ServiceInstance withState(InstanceState newState) {
        return with(builder -> builder.state = newState);
    }

    /**
     * Sets the zone in which the instance runs, for {@link LoadBalancingPolicy#zoneAware}. The default is the empty
     * string, meaning unknown.
     */
    public ServiceInstance withZone(String newZone) {
        return with(builder -> builder.zone = newZone);
    }

    /**
     * Sets the instance's share of requests relative to other instances, from 1 to 1000, for
     * {@link LoadBalancingPolicy#weighted}. The default is 100.
     */
    public ServiceInstance withWeight(int newWeight) {
        return with(builder -> builder.weight = newWeight);
    }

    /** Sets the TLS port; null for none. */
    public ServiceInstance withSslPort(@Nullable Integer newSslPort) {
        return with(builder -> builder.sslPort = newSslPort);
    }

    /**
     * Sets the payload to a JSON value; null for none. Curator clients expect an object with a field {@code @class}.
     */
    public ServiceInstance withPayload(@Nullable String newPayload) {
        return with(builder -> builder.payload = newPayload);
    }

    /**
     * Sets the payload to an encoded value.
     *
     * @param codec must produce a single JSON value, as {@code JacksonCodec} in {@code baton-client-bindings} does.
     *     Otherwise the registration fails
     */
    public <T> ServiceInstance withPayload(T value, DataCodec<T> codec) {
        return withPayload(new String(codec.encode(value), StandardCharsets.UTF_8));
    }

    /** Sets the service type, which determines how long the registration lasts. */
    public ServiceInstance withType(ServiceType newType) {
        return with(builder -> builder.type = newType);
    }

    /**
     * Sets a template for {@link #uri()}. Curator's clients use it too.
     *
     * @param template text with variables in braces, for example <code>{scheme}://{address}:{port}/api</code>. The
     *     variables are {@code scheme}, {@code name}, {@code id}, {@code address}, {@code port}, {@code ssl-port},
     *     {@code registration-time-utc} and {@code service-type}; <code>{[}</code> and <code>{]}</code> stand for
     *     literal braces. Null for no template
     * @throws IllegalArgumentException if the template is blank, or has an unclosed brace or an unknown variable
     */
    public ServiceInstance withUriTemplate(@Nullable String template) {
        return with(builder -> builder.uriSpec = template == null ? null : UriTemplate.parse(template));
    }

    /** Returns the name of the service. */
    public String name() {
        return name;
    }

    /** Returns the id of the instance, which is unique within the service. */
    public String id() {
        return id;
    }

    /** Returns the host name or IP address. */
    public String host() {
        return address;
    }

    /** Returns the plaintext port, or null. */
    public @Nullable Integer port() {
        return port;
    }

    /** Returns the TLS port, or null. */
    public @Nullable Integer sslPort() {
        return sslPort;
    }

    /** Returns the payload, a JSON value, or null. */
    public @Nullable String payload() {
        return payload;
    }

    /** Decodes the payload, or returns empty if there is none. Exceptions from the codec are propagated. */
    public <T> Optional<T> payload(DataCodec<T> codec) {
        Objects.requireNonNull(codec, "codec");
        return Optional.ofNullable(payload).map(json -> codec.decode(json.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns when the instance was created, in milliseconds since the epoch by its own process's clock. */
    public long registrationTimeMillis() {
        return registrationTimeMillis;
    }

    /** Returns the service type, which determines how long the registration lasts. */
    public ServiceType type() {
        return type;
    }

    /** Returns the {@linkplain #withUriTemplate URI template} in Curator's JSON format, or null if there is none. */
    @Nullable
    String uriSpec() {
        return uriSpec;
    }

    /** Returns the state, which determines whether clients send requests to the instance. */
    public InstanceState state() {
        return state;
    }

    /** Returns the zone in which the instance runs, or an empty string if it is unknown. */
    public String zone() {
        return zone;
    }

    /** Returns the share of requests relative to other instances. */
    public int weight() {
        return weight;
    }

    /**
     * Returns the URI at which to call the instance. It is built from the template, if there is one. Otherwise the
     * scheme is {@code https} if the instance has a TLS port, and {@code http} if not.
     *
     * @throws IllegalArgumentException if the template does not produce a valid URI
     */
    public URI uri() {
        String template = uriSpec;
        if (template != null) {
            return URI.create(UriTemplate.expand(template, this));
        }
        Integer secure = sslPort;
        Integer plain = port;
        if (secure != null) {
            return URI.create("https://" + hostInUri() + ":" + secure);
        }
        return URI.create("http://" + hostInUri() + (plain == null ? "" : ":" + plain));
    }

    /** Returns the host in the form required in a URI. */
    String hostInUri() {
        return address.indexOf(':') >= 0 && !address.startsWith("[") ? "[" + address + "]" : address;
    }

    private List<@Nullable Object> members() {
        return Arrays.asList(
                name, id, address, port, sslPort, payload, registrationTimeMillis, type, uriSpec, state, zone, weight);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceInstance that && members().equals(that.members());
    }

    @Override
    public int hashCode() {
        return members().hashCode();
    }

    @Override
    public String toString() {
        return "ServiceInstance[" + name + "/" + id + " " + address + ":" + port
                + (sslPort == null ? "" : " sslPort=" + sslPort) + " " + state + " " + type
                + (zone.isEmpty() ? "" : " zone=" + zone) + " weight=" + weight
                + (payload == null ? "" : " payload=" + payload) + "]";
    }
}
