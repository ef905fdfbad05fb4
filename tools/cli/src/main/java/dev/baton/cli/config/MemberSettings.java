package dev.baton.cli.config;

import dev.baton.server.file.ConfigText;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the settings that an observer needs from a member's configuration file. */
public final class MemberSettings {
    private static final Pattern COMMON = Pattern.compile("sslQuorum|portUnification|(ssl\\.)?quorum\\..*"
            + "|java\\.security\\.auth\\.login\\.config|tickTime|initLimit|syncLimit|cnxTimeout|jute\\.maxbuffer");

    private MemberSettings() {}

    /**
     * Returns the system properties, combined with the member's TLS, login and limit settings. A real system property
     * overrides the member's setting.
     *
     * @param zooCfg the member's configuration file, or null for none
     */
    public static Properties forObserver(@Nullable Path zooCfg) throws IOException {
        Properties settings = new Properties();
        if (zooCfg != null) {
            Properties file = new Properties();
            ConfigText.entries(zooCfg).forEach(entry -> file.setProperty(entry.key(), entry.value()));
            for (ServerOption<?> option : OptionTable.rows()) {
                String value = file.getProperty(option.key(), file.getProperty("zookeeper." + option.key()));
                if (value != null && COMMON.matcher(option.key()).matches()) {
                    settings.setProperty(option.property(), value);
                }
            }
        }
        settings.putAll(System.getProperties());
        return settings;
    }
}
