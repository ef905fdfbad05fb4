package dev.baton.server.start;

import dev.baton.server.auth.Authenticator;
import dev.baton.server.file.ConfigText;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.Consumer;

/**
 * Reads the secrets that are stored in separate files named by options, such as those of a mounted Kubernetes Secret.
 */
public final class SecretFiles {
    private SecretFiles() {}

    /**
     * Returns the options with the session secret and the super user's digest read from their files, if any are
     * configured.
     *
     * @throws InvalidOptionException if a file cannot be read, or its content is invalid
     */
    public static ServerOptions read(ServerOptions options) {
        ServerOptions result = options;
        if (!options.get(OptionTable.SESSION_SECRET_PATH).isEmpty()) {
            String secret = contentOf(OptionTable.SESSION_SECRET_PATH, options);
            try {
                result = result.with(OptionTable.SESSION_SECRET, secret);
            } catch (InvalidOptionException e) {
                // Do not chain the cause, because its message could reveal the secret.
                throw invalid(OptionTable.SESSION_SECRET_PATH, options, "must contain at least 16 bytes");
            }
        }
        if (!options.get(OptionTable.SUPER_PASSWORD_PATH).isEmpty()) {
            String login = "super:" + contentOf(OptionTable.SUPER_PASSWORD_PATH, options);
            result = result.with(OptionTable.SUPER_DIGEST, Authenticator.digestIdOf(login, algorithm(options)));
        }
        return result;
    }

    /** Warns about spaces around the secret in each file, including the password files of key stores. */
    public static void warnOfSpaces(ServerOptions options, Consumer<String> warnings) {
        for (ServerOption<?> option : OptionTable.rows()) {
            String file = options.get(option).toString();
            if (option.key().matches(".*(Secret|[pP]assword)Path") && !file.isEmpty()) {
                try {
                    ConfigText.warnOfSpaces(
                            secretIn(Path.of(file)), "Option " + option + ": the secret in " + file, warnings);
                } catch (IOException | InvalidPathException e) {
                    // The code that needs the file reports this.
                }
            }
        }
    }

    private static String secretIn(Path file) throws IOException {
        // Editors and echo add a line break, which is not part of the secret.
        String secret = ConfigText.read(file).replaceFirst("[\\r\\n]+$", "");
        ConfigText.requireDecoded(secret, file, 1);
        return secret;
    }

    private static String contentOf(ServerOption<String> option, ServerOptions options) {
        String content;
        try {
            content = secretIn(Path.of(options.get(option)));
        } catch (CharConversionException e) {
            throw new InvalidOptionException("Option " + option + ": " + e.getMessage());
        } catch (IOException | InvalidPathException e) {
            throw invalid(option, options, "cannot be read: " + e);
        }
        if (content.isEmpty()) {
            throw invalid(option, options, "is empty");
        }
        return content;
    }

    private static MessageDigest algorithm(ServerOptions options) {
        try {
            return MessageDigest.getInstance(options.get(OptionTable.DIGEST_ALGORITHM));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the configured hash algorithm is not available in this JDK", e);
        }
    }

    private static InvalidOptionException invalid(ServerOption<String> option, ServerOptions options, String problem) {
        return new InvalidOptionException("Option " + option + ": file " + options.get(option) + " " + problem + ".");
    }
}
