package dev.baton.server.net.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives a client's identity from its certificate: the subject, or part of a subject alternative name, such as a
 * SPIFFE URI.
 *
 * @param nameType the type of the alternative name (RFC 5280, 4.2.1.6), for example 6 for a URI
 * @param selected selects the name; exactly one name of that type must match
 * @param extracted extracts the identity from the name
 * @param group the capturing group of {@code extracted} that is the identity, or 0 for the whole match
 */
public record IdentityRule(int nameType, Pattern selected, Pattern extracted, int group) {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityRule.class);

    /**
     * Returns the identity in a certificate.
     *
     * @param rule the rule to apply, or null to use the subject
     * @return the identity, which is the subject in RFC 2253 format if no alternative name matches the rule
     */
    public static String identityOf(X509Certificate certificate, @Nullable IdentityRule rule) {
        String subject = certificate.getSubjectX500Principal().getName();
        String found = rule == null ? subject : rule.find(certificate);
        if (found == null) {
            LOG.debug("falling back to the subject because no single alternative name matches subject={}", subject);
            return subject;
        }
        return found;
    }

    private @Nullable String find(X509Certificate certificate) {
        List<String> fitting = names(certificate).stream()
                .filter(name -> name.get(0).equals(nameType) && name.get(1) instanceof String)
                .map(name -> (String) name.get(1))
                .filter(name -> selected.matcher(name).find())
                .toList();
        if (fitting.size() != 1) {
            return null;
        }
        Matcher matcher = extracted.matcher(fitting.get(0));
        return matcher.find() ? matcher.group(group) : null;
    }

    private static Collection<List<?>> names(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }
}
