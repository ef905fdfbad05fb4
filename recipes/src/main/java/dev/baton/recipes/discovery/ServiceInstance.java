package dev.baton.recipes.discovery;

import dev.baton.client.DataCodec;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One instance of a service, as it is registered. Immutable: each {@code with} method returns a changed copy. */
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

    /** The members of an instance, while one is made from another instance or from JSON. */
    static final class Draft {
        String name = "";
        String id = "";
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

        ServiceInstance toInstance() {
            return new ServiceInstance(this);
        }
    }

    private ServiceInstance(Draft draft) {
        name = RecipeUtils.name("service name", draft.name);
        id = RecipeUtils.name("instance id", draft.id);
        address = Objects.requireNonNull(draft.address, "address");
        port = checkPort("port", draft.port);
        sslPort = checkPort("sslPort", draft.sslPort);
        payload = draft.payload;
        registrationTimeMillis = draft.registrationTimeMillis;
        type = Objects.requireNonNull(draft.type, "type");
        uriSpec = draft.uriSpec;
        state = Objects.requireNonNull(draft.state, "state");
        zone = Objects.requireNonNull(draft.zone, "zone");
        weight = draft.weight;
        if (weight < 1 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("weight is " + weight + "; it must be 1 to " + WEIGHT_MAX);
        }
    }

    private static @Nullable Integer checkPort(String what, @Nullable Integer port) {
        if (port != null && (port < 0 || port > PORT_MAX)) {
            throw new IllegalArgumentException(what + " is " + port + "; it must be 0 to " + PORT_MAX);
        }
        return port;
    }

    /**
     * Returns an instance that is {@link InstanceState#UP} and of type {@link ServiceType#DYNAMIC}.
     *
     * @param name the name of the service
     * @param id unique within the service; it should stay the same when the process restarts
     * @param host a host name or an IP address
     * @param port the port without TLS
     */
    public static ServiceInstance of(String name, String id, String host, int port) {
        Draft draft = new Draft();
        draft.name = name;
        draft.id = id;
        draft.address = host;
        draft.port = port;
        draft.registrationTimeMillis = System.currentTimeMillis();
        return draft.toInstance();
    }

    /** Does the same as {@link #of(String, String, String, int)}, with a random id. */
    public static ServiceInstance of(String name, String host, int port) {
        return of(name, UUID.randomUUID().toString(), host, port);
    }

    ServiceInstance with(Consumer<Draft> change) {
        Draft draft = new Draft();
        draft.name = name;
        draft.id = id;
        draft.address = address;
        draft.port = port;
        draft.sslPort = sslPort;
        draft.payload = payload;
        draft.registrationTimeMillis = registrationTimeMillis;
        draft.type = type;
        draft.uriSpec = uriSpec;
        draft.state = state;
        draft.zone = zone;
        draft.weight = weight;
        change.accept(draft);
        return draft.toInstance();
    }

    /** Sets whether clients send requests to the instance. */
    public ServiceInstance withState(InstanceState newState) {
        return with(draft -> draft.state = newState);
    }

    /** Sets the zone in which the instance runs, for {@link LoadBalancingPolicy#zoneAware}. Default "": unknown. */
    public ServiceInstance withZone(String newZone) {
        return with(draft -> draft.zone = newZone);
    }

    /**
     * Sets the share of requests relative to other instances, 1 to 1000, for {@link LoadBalancingPolicy#weighted}.
     * Default 100.
     */
    public ServiceInstance withWeight(int newWeight) {
        return with(draft -> draft.weight = newWeight);
    }

    /** Sets the port with TLS; null for none. */
    public ServiceInstance withSslPort(@Nullable Integer newSslPort) {
        return with(draft -> draft.sslPort = newSslPort);
    }

    /**
     * Sets a JSON value as the payload; null for none. Curator's clients expect an object with a member {@code @class}.
     */
    public ServiceInstance withPayload(@Nullable String newPayload) {
        return with(draft -> draft.payload = newPayload);
    }

    /**
     * Sets a value as the payload.
     *
     * @param codec must return one JSON value, as {@code JacksonCodec} of {@code baton-client-bindings} does. The
     *     registration fails with any other data
     */
    public <T> ServiceInstance withPayload(T value, DataCodec<T> codec) {
        return withPayload(new String(codec.encode(value), StandardCharsets.UTF_8));
    }

    /** Sets how long the registration lasts. */
    public ServiceInstance withType(ServiceType newType) {
        return with(draft -> draft.type = newType);
    }

    /**
     * Sets a template for {@link #uri()}. Curator's clients use it too.
     *
     * @param template text with variables in braces, for example <code>{scheme}://{address}:{port}/api</code>. The
     *     variables are {@code scheme}, {@code name}, {@code id}, {@code address}, {@code port}, {@code ssl-port},
     *     {@code registration-time-utc} and {@code service-type}. Null for no template
     */
    public ServiceInstance withUriTemplate(@Nullable String template) {
        return with(draft -> draft.uriSpec = template == null ? null : UriTemplate.parse(template));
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

    /** Returns the port without TLS, or null. */
    public @Nullable Integer port() {
        return port;
    }

    /** Returns the port with TLS, or null. */
    public @Nullable Integer sslPort() {
        return sslPort;
    }

    /** Returns the payload, a JSON value, or null. */
    public @Nullable String payload() {
        return payload;
    }

    /** Decodes the payload; empty if there is none. Throws what the codec throws. */
    public <T> Optional<T> payload(DataCodec<T> codec) {
        return Optional.ofNullable(payload).map(json -> codec.decode(json.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns when the instance was made, in milliseconds since the epoch by its own clock. */
    public long registrationTimeMillis() {
        return registrationTimeMillis;
    }

    /** Returns how long the registration lasts. */
    public ServiceType type() {
        return type;
    }

    /** Returns the template of {@link #withUriTemplate} as Curator's JSON, or null. */
    public @Nullable String uriSpec() {
        return uriSpec;
    }

    /** Returns whether clients send requests to the instance. */
    public InstanceState state() {
        return state;
    }

    /** Returns the zone in which the instance runs, "" if it is unknown. */
    public String zone() {
        return zone;
    }

    /** Returns the share of requests relative to other instances. */
    public int weight() {
        return weight;
    }

    /**
     * Returns the address for calls. The template decides, if there is one. Otherwise the scheme is {@code https} if
     * the instance has a port with TLS, and {@code http} if not.
     *
     * @throws IllegalArgumentException if the template does not result in a URI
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

    /** Returns the address in the form that URIs need. */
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
