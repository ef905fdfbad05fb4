package dev.baton.cli.settings;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.config.Acknowledgment;
import dev.baton.recipes.config.Acknowledgments;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Makes a version active, waits for the running instances, and restores the previous version if one refuses it. */
final class Publication {
    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** How long an application may need to subscribe. It does so only when it sees that a path has a first version. */
    private static final Duration SUBSCRIPTION_TIME = Duration.ofSeconds(2);

    private static final int LISTED_REFUSALS_MAX = 3;

    private final BatonCommand baton;
    private final String path;
    private final String author;
    private final ConfigStore store;

    Publication(BatonCommand baton, String path, String author) throws InterruptedException {
        this.baton = baton;
        this.path = path;
        this.author = author;
        this.store = ConfigStore.on(baton.client(), path);
    }

    /**
     * Publishes a version and prints the outcome.
     *
     * @param publish publishes the version to the given store
     * @param wait whether to wait for the running instances
     * @throws CommandException if an instance refuses the version
     */
    int run(Function<ConfigStore, ConfigVersion> publish, boolean wait) throws InterruptedException {
        // The store validates a version between reading the active one and replacing it by compare-and-set. What the
        // validator reads is therefore the predecessor, even if others are publishing too.
        AtomicReference<ConfigVersion> previous = new AtomicReference<>(ConfigVersion.NONE);
        long number = publish.apply(store.withValidator(next -> previous.set(store.current())))
                .number();
        String published = "Published version " + number + " of " + path + ".";
        Optional<Acknowledgments> answers = wait ? await(number) : Optional.empty();
        if (answers.isEmpty()) {
            baton.printer().print(published, Map.of("version", number));
            return ExitCode.OK;
        }
        Optional<String> refusals = refusals(answers.get());
        if (refusals.isPresent()) {
            String refused = "Version " + number + " was refused by " + refusals.get();
            throw new CommandException(
                    ExitCode.FAILED, refused + "\n" + restore(Objects.requireNonNull(previous.get()), number, refused));
        }
        int running = answers.get().all().size();
        int accepted = answers.get().applied().size();
        String outcome = running == 0
                ? " No instance is running, or none watches this path."
                : " Accepted by " + accepted + " of " + running + (running == 1 ? " instance" : " instances")
                        + (accepted < running ? "; no answer from the rest yet." : ".");
        baton.printer()
                .print(
                        published + outcome,
                        new TreeMap<>(Map.of("version", number, "instances", running, "accepted", accepted)));
        return ExitCode.OK;
    }

    /**
     * Waits until all instances have accepted a version, one has refused it, or the time is up. Returns empty, after
     * saying why, if their answers cannot be read.
     */
    private Optional<Acknowledgments> await(long number) throws InterruptedException {
        Duration timeout = baton.access().timeout(WAIT);
        long begun = System.nanoTime();
        baton.output().progress().begin("Waiting for the instances to accept version " + number);
        try {
            while (true) {
                Acknowledgments answers = store.awaitApplied(number, 1, POLL_INTERVAL);
                Duration waited = Duration.ofNanos(System.nanoTime() - begun);
                boolean nobody = answers.all().isEmpty() && (number > 1 || waited.compareTo(SUBSCRIPTION_TIME) >= 0);
                if (nobody) {
                    // The answers are also empty if no server has replied, in which case this call fails.
                    store.current();
                }
                if (nobody || answers.isApplied(1) || !answers.failed().isEmpty() || waited.compareTo(timeout) >= 0) {
                    return Optional.of(answers);
                }
            }
        } catch (ConfigRefusedException superseded) {
            baton.output().printNote("Another version became active before all instances had answered.");
        } catch (BatonException e) {
            baton.output()
                    .printNote("Cannot tell whether the instances have accepted the version: "
                            + Printer.oneLine(String.valueOf(e.getMessage())));
        }
        return Optional.empty();
    }

    /** Publishes the previous values again if the refused version is still active, and describes the outcome. */
    private String restore(ConfigVersion previous, long refused, String reason) throws InterruptedException {
        String name = previous.number() == 0 ? "the empty configuration" : "version " + previous.number();
        // As in run(), the version that the validator reads is the one that the store replaces.
        ConfigStore unchanged = store.withValidator(next -> {
            long active = store.current().number();
            if (active != refused) {
                throw new IllegalStateException("version " + active + " has become active in the meantime");
            }
        });
        try {
            ConfigVersion restored = unchanged.publish(
                    ConfigUpdate.replaceAll(previous.values(), author, "Restore " + name + ". " + reason));
            // The refused value may be older than this command, for example if it was published with --no-wait.
            String again = await(restored.number())
                    .flatMap(Publication::refusals)
                    .map(refusals ->
                            "\nThat version is refused too, by " + refusals + "\nPublish a correction or roll back.")
                    .orElse("");
            return "Restored " + name + " as version " + restored.number() + "." + again;
        } catch (BatonException e) {
            return "Could not restore " + name + ": " + e.getMessage();
        }
    }

    /** Says how many instances have refused a version and why, or returns empty if none has. */
    static Optional<String> refusals(Acknowledgments answers) {
        List<Acknowledgment> failed = answers.failed();
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        String reasons = failed.stream()
                .limit(LISTED_REFUSALS_MAX)
                .map(one -> one.instanceId() + ": " + one.message())
                .collect(Collectors.joining("; "));
        return Optional.of(failed.size() + " of " + answers.all().size() + " instances. " + Printer.oneLine(reasons));
    }
}
