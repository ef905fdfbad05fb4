package dev.baton.cli.settings;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the sections of a file that go to one path, or explains how to publish all of them. */
final class ProfileSelection {
    private final BatonCommand baton;
    private final Path file;
    private final SettingsFile content;

    /** The path for the sections without a profile. The starter appends a comma and the profile for the others. */
    private final String commonPath;

    private final String path;
    private final List<String> otherArguments;

    /**
     * Reads the file.
     *
     * @param otherArguments the arguments besides the path and the file that each suggested command repeats
     */
    ProfileSelection(BatonCommand baton, String path, Path file, List<String> otherArguments) throws IOException {
        this.baton = baton;
        this.path = path;
        this.file = file;
        this.otherArguments = otherArguments;
        this.content = new SettingsFile(file, baton.output()::printNote);
        int comma = path.lastIndexOf(',');
        this.commonPath =
                comma > 0 && content.profiles().contains(path.substring(comma + 1)) ? path.substring(0, comma) : path;
    }

    /** Returns the values that the options {@code --profile} and {@code --no-profile} select. */
    Map<String, String> values(@Nullable String profile, boolean noProfile) {
        Optional<String> expression = content.findExpression();
        if (expression.isPresent()) {
            throw refusal("no path corresponds to the profile expression '" + Printer.oneLine(expression.get()) + "'. "
                    + documentAdvice());
        }
        List<String> profiles = content.profiles();
        if (profile != null && !profiles.contains(profile)) {
            throw refusal("it has no section for the profile '" + profile + "'. "
                    + (profiles.isEmpty()
                            ? "Leave out --profile."
                            : "Expected --no-profile or one of " + String.join(", ", profiles) + "."));
        }
        if (profile == null && !noProfile && !profiles.isEmpty()) {
            throw refusal("it has sections for profiles, and each profile needs its own path. " + profileAdvice());
        }
        if (profile != null && !path.endsWith(profile)) {
            baton.output()
                    .printNote("Applications that import " + path + " get these values whether or not the profile "
                            + profile + " is active.");
        }
        Map<String, String> values = content.valuesOf(profile);
        content.localKeys().stream()
                .filter(values::containsKey)
                .forEach(key -> baton.output()
                        .printNote(Printer.oneLine(key) + " works only in an application's local files."));
        return values;
    }

    private String profileAdvice() {
        StringBuilder text = new StringBuilder("To publish all of it, run:\n");
        // Profiles go first, so that a running instance never gets a common value that its profile overrides.
        for (String profile : content.profiles()) {
            text.append(publishCommand(profile));
        }
        int slash = commonPath.lastIndexOf('/');
        String root = slash > 0 ? commonPath.substring(0, slash) : "/";
        String name = commonPath.substring(slash + 1);
        return text + publishCommand(null)
                + "An import that names a path reads no profiles, so give the application these properties:\n"
                + "  spring.config.import=baton:"
                + (root.equals("/config") ? "" : "\n  baton.config.root=" + root)
                + (name.equals("application") ? "" : "\n  baton.config.name=" + name)
                + baton.credentialsReminder();
    }

    private String publishCommand(@Nullable String profile) {
        if (content.valuesOf(profile).isEmpty()) {
            return "";
        }
        Stream<String> selection = profile == null
                ? Stream.of(commonPath, "--file", file.toString(), "--no-profile")
                : Stream.of(commonPath + "," + profile, "--file", file.toString(), "--profile", profile);
        return Stream.concat(selection, otherArguments.stream())
                .map(Printer::quoted)
                .collect(Collectors.joining(" ", "  " + baton.commandPrefix() + "settings publish ", "\n"));
    }

    private String documentAdvice() {
        String name = file.toString();
        String document = commonPath + name.substring(name.lastIndexOf('.')).toLowerCase(Locale.ROOT);
        return "Replace it with a list of profiles, or store the file as one document, which has no versions:\n"
                + "  " + baton.commandPrefix() + "create -p -- " + Printer.quoted(document) + " \"$(cat "
                + Printer.quoted(name) + ")\"\n"
                + "A document selects profiles with spring.config.activate.on-profile, and must not set spring.profiles"
                + content.localKeys().stream()
                        .map(key -> " or " + Printer.oneLine(key))
                        .collect(Collectors.joining())
                + ". Import it with:\n  spring.config.import=baton:" + document
                + baton.credentialsReminder();
    }

    private CommandException refusal(String reason) {
        return new CommandException(ExitCode.USAGE, "Cannot publish " + file + ": " + reason);
    }
}
