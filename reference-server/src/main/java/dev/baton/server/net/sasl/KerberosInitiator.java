package dev.baton.server.net.sasl;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs in to Kerberos and initiates GSSAPI exchanges with other members. It uses a ticket for most of its lifetime and
 * logs in again before the ticket expires, so that no thread has to renew it.
 */
public final class KerberosInitiator implements SaslLogin {
    private static final Logger LOG = LoggerFactory.getLogger(KerberosInitiator.class);
    private static final Pattern SERVICE = Pattern.compile("([^/@]+)/([^/@]+)(?:@[^/@]+)?");

    /** This placeholder in the service principal stands for each member's host. */
    private static final String ANY_HOST = "_HOST";

    /**
     * The login is renewed once the ticket has one fifth of its lifetime left. This is the divisor for that fraction.
     */
    private static final int REST_DIVISOR = 5;

    private static final long REPORT_INTERVAL_MILLIS = 60_000;
    private static final String KEYS = "the keytab and the key distribution center (KDC)";

    private final String module;
    private final Map<String, ?> options;
    private final String principal;
    private final String service;
    private final String serviceHost;
    private final AtomicBoolean renewing = new AtomicBoolean();
    private volatile @Nullable Login latest;
    private volatile long nextReportMillis;

    private KerberosInitiator(String module, Map<String, ?> options, String principal, Matcher service) {
        this.module = module;
        this.options = options;
        this.principal = principal;
        this.service = service.group(1);
        this.serviceHost = service.group(2);
    }

    /**
     * Creates a login from the options of a JAAS entry. This checks the keytab, but gets no ticket, so a member can
     * start before the KDC.
     *
     * @param where the section and the file that contain the entry
     * @param servicePrincipal the principal of the other members
     * @throws IllegalArgumentException if the entry or its keytab cannot be used; the message is meant to be appended
     *     to an option's name
     */
    static KerberosInitiator of(AppConfigurationEntry entry, String where, String servicePrincipal) {
        Matcher service = SERVICE.matcher(servicePrincipal);
        if (!service.matches()) {
            throw new IllegalArgumentException(
                    "the principal " + servicePrincipal
                            + " of other members has no host. Set quorum.auth.kerberos.servicePrincipal to one like zkquorum/_HOST");
        }
        Subject keys = KerberosAcceptor.login(entry, where, SaslService.MEMBERS);
        Map<String, Object> options = new HashMap<>(entry.getOptions());
        options.put("isInitiator", "true");
        options.put("doNotPrompt", "true");
        options.remove("useTicketCache");
        options.remove("renewTGT");
        return new KerberosInitiator(
                entry.getLoginModuleName(),
                options,
                KerberosAcceptor.principalOf(keys).getName(),
                service);
    }

    /** Returns this member's Kerberos principal. */
    public String principal() {
        return principal;
    }

    @Override
    public Begun begin(String host) throws SaslException {
        String peer = serviceHost.equals(ANY_HOST) ? host.toLowerCase(Locale.ROOT) : serviceHost;
        try {
            // The first token needs a ticket for the service. The JDK keeps this ticket in the subject.
            return Subject.callAs(subject(), () -> first(peer));
        } catch (LoginException e) {
            throw new SaslException(report("a Kerberos ticket", e, KEYS), e);
        } catch (CompletionException e) {
            String ticket = "a Kerberos ticket for " + service + "/" + peer;
            throw new SaslException(
                    report(ticket, Objects.requireNonNull(e.getCause()), "quorum.auth.kerberos.servicePrincipal"), e);
        }
    }

    /** Describes a failure. Logs it at most once a minute, because this member keeps retrying the connection. */
    private String report(String missing, Throwable cause, String toCheck) {
        String text =
                principal + " cannot obtain " + missing + ": " + SaslExchange.reasonOf(cause) + "; check " + toCheck;
        long now = System.currentTimeMillis();
        if (now >= nextReportMillis) {
            nextReportMillis = now + REPORT_INTERVAL_MILLIS;
            LOG.warn("login failed cause={}", text);
        }
        return text;
    }

    private Begun first(String host) throws SaslException {
        SaslClient client = Sasl.createSaslClient(
                new String[] {KerberosAcceptor.MECHANISM}, null, service, host, Map.of(), callbacks -> {});
        if (client == null) {
            throw new SaslException(
                    KerberosAcceptor.MECHANISM + " is not available in this JDK; add the module jdk.security.jgss");
        }
        return new Begun(client, client.evaluateChallenge(new byte[0]));
    }

    /**
     * Returns a subject with a valid ticket. While one thread obtains a new ticket, the others use the old one, so a
     * member can connect until its ticket expires even if the KDC is unresponsive.
     */
    private Subject subject() throws LoginException {
        Login last = latest;
        long now = System.currentTimeMillis();
        if (last == null || now >= last.endMillis()) {
            return logIn();
        }
        if (now < last.renewalMillis() || !renewing.compareAndSet(false, true)) {
            return last.subject();
        }
        try {
            return logIn();
        } catch (LoginException e) {
            report("no new ticket", e, KEYS);
            return last.subject();
        } finally {
            renewing.set(false);
        }
    }

    private Subject logIn() throws LoginException {
        Subject subject = KerberosAcceptor.login(module, options);
        for (KerberosTicket ticket : subject.getPrivateCredentials(KerberosTicket.class)) {
            long end = ticket.getEndTime().getTime();
            long lifetime = end - ticket.getAuthTime().getTime();
            latest = new Login(subject, end - lifetime / REST_DIVISOR, end);
        }
        return subject;
    }

    /**
     * A Kerberos login and the lifetime of its ticket.
     *
     * @param renewalMillis when this member obtains the next ticket
     * @param endMillis when the ticket expires
     */
    private record Login(Subject subject, long renewalMillis, long endMillis) {}

    /** Returns a description that omits the keys. */
    @Override
    public String toString() {
        return "KerberosInitiator[" + principal + " at " + service + "/" + serviceHost + "]";
    }
}
