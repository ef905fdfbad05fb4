package dev.baton.cli.doctor;

import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.TlsStores;
import dev.baton.wire.certificate.KeyFileException;
import dev.baton.wire.certificate.KeyFiles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Checks a server's key stores and trust stores with the code that the server uses to read them. */
final class Certificates {
    private static final Duration EXPIRY_MIN = Duration.ofDays(30);

    private Certificates() {}

    /** Returns one finding for each configured store. */
    static List<Finding> findings(ServerOptions options) {
        List<Finding> findings = new ArrayList<>();
        try {
            Map<String, String> refused = TlsStores.refusedByMembers(options);
            TlsStores.keyStores(options)
                    .forEach((option, files) -> findings.add(
                            refused.containsKey(option)
                                    ? Finding.error(option, refused.get(option))
                                    : checkKey(option, files)));
            TlsStores.trustStores(options).forEach((option, files) -> findings.add(checkTrust(option, files)));
        } catch (InvalidOptionException e) {
            findings.add(Finding.error("options", String.valueOf(e.getMessage())));
        }
        return findings;
    }

    private static Finding checkKey(String option, KeyFiles files) {
        Instant end;
        try {
            end = files.identity().chains().stream()
                    .flatMap(List::stream)
                    .map(certificate -> certificate.getNotAfter().toInstant())
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
        } catch (KeyFileException e) {
            return Finding.error(option, String.valueOf(e.getMessage()));
        }
        Duration left = Duration.between(Instant.now(), end);
        if (left.compareTo(EXPIRY_MIN) >= 0) {
            return Finding.ok(option, "valid");
        }
        return Finding.error(
                option,
                files + " has a certificate that " + (left.isNegative() ? "expired at " : "expires at ") + end
                        + ". Replace it.");
    }

    /** Checks a trust store. Expired certificates are ignored, because CA bundles often contain old ones. */
    private static Finding checkTrust(String option, KeyFiles files) {
        try {
            files.trusted();
            return Finding.ok(option, "readable");
        } catch (KeyFileException e) {
            return Finding.error(option, String.valueOf(e.getMessage()));
        }
    }
}
