package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.server.auth.Authenticator;
import dev.baton.server.file.ConfigText;
import java.io.Console;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Prints the digest ID for a user and password. The password is not an argument, since other users could see it in the
 * process list.
 */
@Command(
        name = "digest",
        description = {
            "Hashes a password for a digest ACL or the super user.",
            "Prints USER:HASH, the value for DigestAuthenticationProvider.superDigest and for digest ACLs.",
            "Prompts for the password, or reads it from the first line of standard input. Does not need a server."
        },
        footer = {"", "Examples:", "  baton digest", "  baton digest admin < password.txt"})
public final class DigestCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "USER", arity = "0..1", description = "Default: super.")
    private String user = "super";

    @Option(
            names = "--algorithm",
            paramLabel = "NAME",
            description = "The servers' DigestAuthenticationProvider.digestAlg. Default: SHA1.")
    private String algorithm = "SHA1";

    public DigestCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException {
        if (user.isEmpty() || user.contains(":")) {
            throw new CommandException(
                    ExitCode.USAGE, "Expected a user name without ':'. The command prompts for the password.");
        }
        MessageDigest hash;
        try {
            hash = MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new CommandException(
                    ExitCode.USAGE, "Unknown algorithm '" + algorithm + "'. Use SHA1, SHA-256 or SHA3-256.");
        }
        String password = readPassword();
        if (password == null || password.isEmpty()) {
            throw new CommandException(ExitCode.USAGE, "The password is empty.");
        }
        String id = Authenticator.digestIdOf(user + ":" + password, hash);
        baton.printer().print(id, Map.of("digest", id));
        return ExitCode.OK;
    }

    private @Nullable String readPassword() throws IOException {
        Console console = System.console();
        if (console == null) {
            String line =
                    Objects.requireNonNullElse(ConfigText.reader(System.in).readLine(), "");
            ConfigText.requireDecoded(line, "standard input", 1);
            ConfigText.warnOfSpaces(line, "The password on standard input", baton.output()::printNote);
            return line;
        }
        char[] password = console.readPassword("Password for %s: ", user);
        if (password != null && !Arrays.equals(password, console.readPassword("Repeat the password: "))) {
            throw new CommandException(ExitCode.FAILED, "The passwords do not match.");
        }
        return password == null ? null : new String(password);
    }
}
