package dev.baton.server.net.sasl;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Maps a Kerberos principal such as {@code bob/host@REALM} to the user name used in ACLs. The first matching rule gives
 * the first part of the name. The host and the realm follow, unless the settings remove them. Immutable.
 *
 * <p>The rules use the MIT Kerberos syntax: {@code DEFAULT} keeps the first part of a principal of the default realm.
 * {@code RULE:[2:$1@$0](.+@EXAMPLE\.COM)s/@.+//} builds a string from the realm ($0) and the parts, compares it with a
 * pattern, and replaces a part of it.
 */
public final class PrincipalNames {
    /** A mapping that uses the whole principal as the user name. */
    static final PrincipalNames WHOLE = new PrincipalNames(List.of(), false, false, "");

    private static final Pattern RULE =
            Pattern.compile("\\s*(?:DEFAULT|RULE:\\[(?<count>\\d+):(?<format>[^\\]]*)\\](?:\\((?<match>[^)]*)\\))?"
                    + "(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?)\\s*");
    private static final Pattern PARAMETER = Pattern.compile("\\$(\\d)");

    private final List<Rule> rules;
    private final boolean hostRemoved;
    private final boolean realmRemoved;
    private final String defaultRealm;

    private PrincipalNames(List<Rule> rules, boolean hostRemoved, boolean realmRemoved, String defaultRealm) {
        this.rules = rules;
        this.hostRemoved = hostRemoved;
        this.realmRemoved = realmRemoved;
        this.defaultRealm = defaultRealm;
    }

    /**
     * Returns a mapping that applies these rules.
     *
     * @param rules the rules, separated by whitespace
     * @param hostRemoved whether to remove {@code /host} from the user name
     * @param realmRemoved whether to remove {@code @REALM} from the user name
     * @param defaultRealm the realm to which {@code DEFAULT} applies
     * @throws IllegalArgumentException if a rule is invalid; the message names it
     */
    public static PrincipalNames of(String rules, boolean hostRemoved, boolean realmRemoved, String defaultRealm) {
        return new PrincipalNames(parse(rules), hostRemoved, realmRemoved, defaultRealm);
    }

    /** Returns the default realm of this machine's Kerberos configuration, or an empty string if it has none. */
    public static String defaultRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static List<Rule> parse(String text) {
        List<Rule> rules = new ArrayList<>();
        Matcher matcher = RULE.matcher(text);
        int from = 0;
        while (from < text.length()) {
            if (!matcher.find(from) || matcher.start() != from) {
                throw new IllegalArgumentException(
                        "the rule '" + text.substring(from).trim() + "' is invalid");
            }
            try {
                rules.add(Rule.of(matcher));
            } catch (PatternSyntaxException e) {
                throw new IllegalArgumentException(
                        "the rule '" + matcher.group().trim() + "' is invalid: " + e.getDescription(), e);
            }
            from = matcher.end();
        }
        return List.copyOf(rules);
    }

    /**
     * Returns the user name for a principal. If no rule matches, this is the whole principal, because without its realm
     * it could be another user's name.
     */
    public String userOf(String principal) {
        int at = principal.lastIndexOf('@');
        String[] parts =
                principal.substring(0, at < 0 ? principal.length() : at).split("/", -1);
        String realm = at < 0 ? "" : principal.substring(at + 1);
        for (Rule rule : rules) {
            String first = rule.apply(parts, realm, defaultRealm);
            if (first != null) {
                String host = hostRemoved || parts.length < 2 ? "" : "/" + parts[1];
                return first + host + (realmRemoved || at < 0 ? "" : "@" + realm);
            }
        }
        return principal;
    }

    /**
     * A rule for mapping principals to user names.
     *
     * @param count the number of components that a principal must have, or 0 for {@code DEFAULT}
     * @param format the template for the text to build from the components
     * @param match the pattern that the text must match, or null
     * @param from the pattern to replace in the text, or null
     * @param to the replacement
     * @param all whether to replace all occurrences
     */
    private record Rule(
            int count,
            String format,
            @Nullable Pattern match,
            @Nullable Pattern from,
            String to,
            boolean all) {
        static Rule of(Matcher rule) {
            String count = rule.group("count");
            if (count == null) {
                return new Rule(0, "", null, null, "", false);
            }
            return new Rule(
                    Integer.parseInt(count),
                    rule.group("format"),
                    compiled(rule.group("match")),
                    compiled(rule.group("from")),
                    rule.group("to") == null ? "" : rule.group("to"),
                    rule.group("all") != null);
        }

        private static @Nullable Pattern compiled(@Nullable String text) {
            return text == null ? null : Pattern.compile(text);
        }

        /** Returns the first part of the user name, or null if the rule does not match. */
        @Nullable
        String apply(String[] parts, String realm, String defaultRealm) {
            if (count == 0) {
                return realm.isEmpty() || realm.equals(defaultRealm) ? parts[0] : null;
            }
            if (count != parts.length) {
                return null;
            }
            String text = PARAMETER.matcher(format).replaceAll(parameter -> {
                int index = Integer.parseInt(parameter.group(1));
                String value = index == 0 ? realm : index <= parts.length ? parts[index - 1] : "";
                return Matcher.quoteReplacement(value);
            });
            if (match != null && !match.matcher(text).matches()) {
                return null;
            }
            if (from != null) {
                Matcher found = from.matcher(text);
                text = all ? found.replaceAll(to) : found.replaceFirst(to);
            }
            return text.isEmpty() || text.indexOf('/') >= 0 || text.indexOf('@') >= 0 ? null : text;
        }
    }
}
