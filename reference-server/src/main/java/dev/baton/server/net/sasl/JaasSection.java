package dev.baton.server.net.sasl;

import dev.baton.server.file.ConfigText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Reads the authentication settings for clients or members from a section of a JAAS file. With the JDK's Kerberos
 * module, the section names this server's principal. With any other module, whose class need not exist, it lists users
 * and passwords, as it does for Apache ZooKeeper.
 */
public final class JaasSection {
    private static final String KERBEROS_MODULE = "com.sun.security.auth.module.Krb5LoginModule";
    private static final String USER_PREFIX = "user_";
    private static final String SUPER_USER = "super";

    /** Matches "Line 2:" at the start of a line of the JDK's message, in any of its languages. */
    private static final Pattern LINE = Pattern.compile("^\\s*\\p{L}+\\h?(\\d+)\\h?:", Pattern.MULTILINE);

    private static final Pattern COMMENT = Pattern.compile("(?<![^\\s;{}\"])/(\\*(?s:.*?)\\*/|.*)");

    private JaasSection() {}

    /**
     * Reads the mechanism that authenticates clients. Exception messages are meant to be appended to an option's name.
     *
     * @param names maps Kerberos principals to user names
     * @param superPassword replaces the password of the user {@code super}, unless it is empty
     * @return the mechanism, or null if the section is missing or has neither a principal nor users
     * @throws IllegalArgumentException if the file cannot be read, or the Kerberos login fails
     */
    public static @Nullable SaslMechanism read(Path file, String section, PrincipalNames names, String superPassword) {
        return read(file, section, SaslService.CLIENTS, names, superPassword);
    }

    /**
     * Reads the mechanism that authenticates other members. With Kerberos, the user name is the whole principal.
     *
     * @throws IllegalArgumentException as {@link #read} does, and if nobody could log in
     */
    public static SaslMechanism members(Path file, String section) {
        SaslMechanism mechanism = read(file, section, SaslService.MEMBERS, PrincipalNames.WHOLE, "");
        if (mechanism == null) {
            throw new IllegalArgumentException(
                    where(file, section) + " is missing or has no user. Expected options such as user_bob=\"secret\"");
        }
        return mechanism;
    }

    private static @Nullable SaslMechanism read(
            Path file, String section, SaslService accepted, PrincipalNames names, String superPassword) {
        String where = where(file, section);
        Map<String, String> users = new TreeMap<>();
        for (AppConfigurationEntry entry : entries(file, section)) {
            if (entry.getLoginModuleName().equals(KERBEROS_MODULE)) {
                return KerberosAcceptor.of(entry, where, accepted, names);
            }
            addUsers(entry.getOptions(), users);
        }
        if (!superPassword.isEmpty()) {
            users.put(SUPER_USER, superPassword);
        }
        return users.isEmpty() ? null : SaslUsers.of(users, accepted);
    }

    /**
     * Reads the credentials with which this member authenticates to others.
     *
     * @param servicePrincipal the Kerberos principal of the other members
     * @throws IllegalArgumentException as {@link #read} does
     */
    public static SaslLogin login(Path file, String section, String servicePrincipal) {
        String where = where(file, section);
        for (AppConfigurationEntry entry : entries(file, section)) {
            if (entry.getLoginModuleName().equals(KERBEROS_MODULE)) {
                return KerberosInitiator.of(entry, where, servicePrincipal);
            }
            Object user = entry.getOptions().get("username");
            Object password = entry.getOptions().get("password");
            if (user != null && password != null) {
                return PasswordLogin.of(user.toString(), password.toString());
            }
        }
        throw new IllegalArgumentException(
                where + " is missing or has no login. Expected the options username=\"...\" and password=\"...\"");
    }

    private static String where(Path file, String section) {
        return "section '" + section + "' of " + file;
    }

    private static void addUsers(Map<String, ?> options, Map<String, String> users) {
        options.forEach((key, value) -> {
            if (key.startsWith(USER_PREFIX)) {
                users.put(key.substring(USER_PREFIX.length()), String.valueOf(value));
            }
        });
    }

    /** Extracts only the line number from the JDK's error message, since the rest may contain a password. */
    private static String placeOf(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            Matcher line = LINE.matcher(String.valueOf(cause.getMessage()));
            if (line.find()) {
                return " in line " + line.group(1);
            }
        }
        return "";
    }

    /**
     * Reads a section from the given JAAS file, without caching. The JVM-wide JAAS configuration is ignored, since it
     * may serve other purposes.
     */
    private static AppConfigurationEntry[] entries(Path file, String section) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException("the file " + file + " cannot be read");
        }
        String mark;
        try {
            // The JDK would silently replace undecodable bytes in a password.
            ConfigText.read(file, COMMENT);
            mark = ConfigText.markOf(file);
        } catch (IOException e) {
            throw new IllegalArgumentException("the file " + file + " cannot be read: " + e.getMessage(), e);
        }
        AppConfigurationEntry @Nullable [] entries;
        try {
            Configuration sections = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
            entries = sections.getAppConfigurationEntry(section);
            if (entries == null) {
                // The JDK takes a byte order mark for a part of the first section's name.
                entries = sections.getAppConfigurationEntry('\uFEFF' + section);
            }
        } catch (NoSuchAlgorithmException | SecurityException e) {
            throw new IllegalArgumentException("the file " + file + " has a syntax error" + placeOf(e)
                    + (mark == null
                            ? ""
                            : ". It begins with the byte order mark of " + mark + ". Save it as UTF-8 without one"));
        }
        return entries == null ? new AppConfigurationEntry[0] : entries;
    }
}
