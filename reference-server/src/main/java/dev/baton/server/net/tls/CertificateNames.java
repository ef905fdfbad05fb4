package dev.baton.server.net.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares the certificate of an accepted connection with the host from which it should come (RFC 6125). The JDK does
 * this only for connections that this server opens. This class never looks up names.
 */
public final class CertificateNames {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /**
     * Matches a common name that could be a host name, in an RFC 2253 distinguished name. A comma preceded by a
     * backslash is escaped.
     */
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|(?<!\\\\)[,+])CN=([A-Za-z0-9.*-]+)(?=[,+]|$)");

    private CertificateNames() {}

    /**
     * Returns whether a certificate is valid for a host.
     *
     * @param host a host name or an IP address; an address never matches a name
     */
    public static boolean include(X509Certificate certificate, String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        boolean named = false;
        for (List<?> entry : alternativeNames(certificate)) {
            String text = String.valueOf(entry.get(1));
            boolean isName = entry.get(0).equals(DNS_NAME);
            named |= isName;
            if (address == null && isName && HostPattern.matches(text, host)) {
                return true;
            }
            if (address != null
                    && entry.get(0).equals(IP_ADDRESS)
                    && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(text))) {
                return true;
            }
        }
        String commonName = named || address != null ? null : commonName(certificate);
        return commonName != null && HostPattern.matches(commonName, host);
    }

    private static Collection<List<?>> alternativeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /** Returns the common name, which old certificates use instead of subject alternative names. */
    private static @Nullable String commonName(X509Certificate certificate) {
        Matcher matcher =
                COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
        return matcher.find() ? matcher.group(1) : null;
    }
}
