package dev.baton.server.admin;

import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.statemachine.ServerView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Executes the commands of {@link CommandTable} for four-letter words and for HTTP. */
public final class AdminCommands implements FourLetterWords {
    /** The content type of {@link #metrics}. */
    public static final String METRICS_TYPE = PrometheusText.CONTENT_TYPE;

    private static final String ALL = "*";
    private static final int FIRST_BYTE_SHIFT = 24;
    private static final char FIRST_LETTER = 'a';

    private final Set<String> allowedWords;
    private final Executor eventLoop;
    private final ServerView view;
    private final ServerInfo info;
    private final AnswerMemory answerMemory = new AnswerMemory();

    /** Completes when the event loop has finished processing the most recent request. */
    private CompletableFuture<@Nullable Void> lastWork = CompletableFuture.completedFuture(null);

    /** @param allowedWords the four-letter words that the server answers, or {@code *} for all */
    public AdminCommands(List<String> allowedWords, Executor eventLoop, ServerView view, ServerInfo info) {
        this.allowedWords = new HashSet<>(allowedWords);
        this.eventLoop = eventLoop;
        this.view = view;
        this.info = info;
    }

    @Override
    public AnswerMemory answerMemory() {
        return answerMemory;
    }

    @Override
    public @Nullable CompletableFuture<String> answer(int firstBytes) {
        if (firstBytes >>> FIRST_BYTE_SHIFT < FIRST_LETTER) {
            return null; // Fast path: most connections begin with a frame length, whose first byte is not a letter.
        }
        AdminCommand<?> command = CommandTable.ofWord(firstBytes);
        if (command == null) {
            return null;
        }
        // The refusal uses Apache ZooKeeper's exact wording, which tools match.
        if (!allowedWords.contains(ALL) && !allowedWords.contains(command.word())) {
            return CompletableFuture.completedFuture(
                    command.word() + " is not executed because it is not in the whitelist.\n");
        }
        if (command.access() == AdminCommand.Access.SESSIONS && answerMemory.isFull()) {
            // Building a session or watch list takes time on the event loop, so refuse early if it could not be sent.
            return CompletableFuture.completedFuture(AnswerMemory.BUSY + "\n");
        }
        return command.needsFiles()
                ? info.readFiles().thenComposeAsync(files -> text(command, files), eventLoop)
                : text(command, FileFacts.NONE);
    }

    private <R> CompletableFuture<String> text(AdminCommand<R> command, FileFacts files) {
        try {
            return command.run()
                    .apply(new AdminContext(view, info, files, AdminRequest.ANONYMOUS))
                    .thenApply(Objects.requireNonNull(command.text(), "a four-letter word must have a text format"));
        } catch (AdminException e) {
            return CompletableFuture.completedFuture(e.getMessage() + "\n");
        }
    }

    /**
     * Executes a command, unless its sender stops waiting before it starts. The {@code member} request parameter
     * selects another member to execute it. Any thread can call this method.
     *
     * @param worker builds the response from the result, off the event loop
     * @return a future for the response, which fails with an {@link AdminException} if the command rejects the request
     */
    public <R> CompletableFuture<CommandAnswer> run(AdminCommand<R> command, AdminRequest request, Executor worker) {
        return onEventLoop(request, worker, context -> {
                    context.requireWaiting();
                    if (command.access().needsLogin(request.operator())) {
                        request.operator().requireLogin(view, info);
                    }
                    Long member = CommandTable.isEnsembleWide(command) ? null : context.memberParameter("member");
                    return member == null || member == info.serverId()
                            ? command.run().apply(context).thenApplyAsync(command.answer(), worker)
                            : relay(member, command, request, worker);
                })
                .thenCompose(answer -> answer);
    }

    private CompletableFuture<CommandAnswer> relay(
            long member, AdminCommand<?> command, AdminRequest request, Executor worker) {
        if (!CommandTable.isRelayable(command)) {
            throw AdminException.badRequest("The command " + command.name()
                    + " cannot be relayed. Send it to the admin port of member " + member + ".");
        }
        return info.relay()
                .call(member, command.name(), request.parameters())
                .thenApplyAsync(reply -> CommandAnswer.of(MemberRelay.decode(reply)), worker);
    }

    /**
     * Executes a command whose permissions another member has checked.
     *
     * @param encoder encodes the response, on the worker thread
     */
    <R> CompletableFuture<byte[]> runRelayed(
            AdminCommand<R> command,
            Map<String, String> parameters,
            Executor worker,
            Function<CommandAnswer, byte[]> encoder) {
        AdminRequest request = new AdminRequest(parameters, Operator.UNKNOWN, null, () -> true);
        return onEventLoop(request, worker, command.run())
                .thenCompose(result -> result)
                .thenApplyAsync(command.answer().andThen(encoder), worker);
    }

    /** Returns all metrics in the Prometheus text format. Any thread can call this method. */
    public CompletableFuture<byte[]> metrics(Executor worker) {
        return onEventLoop(AdminRequest.ANONYMOUS, worker, Monitor::report)
                .thenApplyAsync(report -> PrometheusText.of(report.all()), worker);
    }

    /** Returns whether this server can serve clients, with the reason if it cannot. Any thread can call this method. */
    public CompletableFuture<Readiness> readiness() {
        return CompletableFuture.supplyAsync(() -> Readiness.of(view), eventLoop);
    }

    /**
     * Returns whether an operator has each of the permissions on the root znode, as {@link Operator} describes. Any
     * thread can call this method.
     *
     * @return a future for the result, which fails with an {@link AdminException} if the operator is not authenticated
     */
    public CompletableFuture<Boolean> hasPermissions(int perms, Operator operator) {
        return CompletableFuture.supplyAsync(
                () -> {
                    operator.requireLogin(view, info);
                    return operator.hasRootPermissions(perms, view);
                },
                eventLoop);
    }

    /** Records an operator's command in the audit log. Any thread can call this method. */
    public void audit(AdminCommand<?> command, AdminRequest request, boolean ok) {
        Operator operator = request.operator();
        String shown = new TreeMap<>(request.parameters())
                .entrySet().stream().map(Map.Entry::toString).collect(Collectors.joining(","));
        ServerEvents.OperatorCommand sent = new ServerEvents.OperatorCommand(
                operator.user(), operator.address().toString(), command.name(), shown, ok);
        eventLoop.execute(() -> info.report(events -> events.operatorCommand(sent)));
    }

    /**
     * Runs a command's work on the event loop. The file statistics are read first, on another thread, so that the event
     * loop never blocks on a disk.
     */
    private <R> CompletableFuture<R> onEventLoop(
            AdminRequest request, Executor worker, Function<AdminContext, R> work) {
        return info.readFiles()
                .thenCompose(
                        files -> afterOthers(() -> work.apply(new AdminContext(view, info, files, request)), worker));
    }

    /**
     * Runs the work of one request on the event loop, after that of all earlier requests. Each request is handed to the
     * event loop by way of the {@code worker} executor, so that the loop can serve clients between requests, no matter
     * how many arrive concurrently.
     */
    private synchronized <R> CompletableFuture<R> afterOthers(Supplier<R> work, Executor worker) {
        CompletableFuture<R> result =
                lastWork.thenRunAsync(() -> {}, worker).thenApplyAsync(turn -> work.get(), eventLoop);
        lastWork = result.handle((done, failure) -> null);
        return result;
    }
}
