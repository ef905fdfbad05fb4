package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.NodeChildren;
import dev.baton.client.NodeData;
import dev.baton.client.error.Applied;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.CreateMode;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ContentionFailure;
import dev.baton.recipes.internal.statemachine.ContentionInput;
import dev.baton.recipes.internal.statemachine.ContentionOutput;
import dev.baton.recipes.internal.statemachine.ReplacedNode;
import dev.baton.wire.path.ZnodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Sends the commands of a participant as requests, and returns the replies as inputs. */
final class ContentionRequestSender {
    private static final Logger LOG = SafeLogger.of(ContentionDriver.class);
    private static final CreateOptions IN_LINE = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
    private static final CreateOptions IN_PLACE = CreateOptions.of(CreateMode.EPHEMERAL);

    private final BatonClient client;
    private final String parent;
    private final Supplier<byte[]> data;
    private final boolean lastingParent;
    private final Consumer<ContentionInput> answers;
    private final PendingWatch.Registry watches;
    private final LocalParticipants participants;

    /** The local participants whose end this one waits for; only its commands use this. */
    private final Set<String> followed = new HashSet<>();

    private volatile @Nullable Throwable refusal;
    private volatile @Nullable String own;
    private volatile boolean closed;

    ContentionRequestSender(
            BatonClient client,
            LocalParticipants participants,
            ContentionSpec spec,
            Consumer<ContentionInput> answers) {
        this.client = client;
        this.participants = participants;
        this.own = spec.existing() == null ? null : spec.existing().name();
        this.parent = spec.parent();
        this.data = spec.data();
        this.lastingParent = spec.persistentParent();
        this.answers = answers;
        this.watches = new PendingWatch.Registry(client);
    }

    /** Ends all watches of the participant. */
    void close() {
        closed = true;
        watches.close();
        followed.forEach(name -> participants.unfollow(name, answers));
        leaveOwn();
    }

    /** Tells the local participants behind the own node to check it themselves, unless this client has deleted it. */
    private void leaveOwn() {
        String name = own;
        own = null;
        if (name != null) {
            participants.abandoned(name);
        }
    }

    /** Returns the last permanent rejection; null if there is none. */
    @Nullable
    Throwable refusal() {
        return refusal;
    }

    void create(ContentionOutput.CreateNode command) {
        leaveOwn();
        int ticket = command.ticket();
        CompletableFuture<CreateResult> creation;
        try {
            creation = creation(ZnodePath.child(parent, command.prefix()), command.replaced());
        } catch (RuntimeException e) {
            // the recipe computes the data of the node
            creation = CompletableFuture.failedFuture(e);
        }
        creation.whenComplete((made, error) -> answer(ticket, error, () -> created(ticket, made)));
    }

    private ContentionInput created(int ticket, CreateResult made) {
        String name = ZnodePath.name(made.path());
        SequenceOverflowWarning.see(parent, name);
        participants.appeared(name);
        own = name;
        if (closed) {
            leaveOwn();
        }
        return new ContentionInput.Created(
                ticket, name, made.stat().czxid(), made.stat().ephemeralOwner());
    }

    private CompletableFuture<CreateResult> creation(String path, @Nullable ReplacedNode replaced) {
        if (replaced == null) {
            return client.createAsync(path, data.get(), IN_LINE);
        }
        return client.transaction()
                .check(ZnodePath.child(parent, replaced.name()))
                .create(path, data.get(), IN_PLACE)
                .commitAsync()
                .thenApply(results -> results.created(1));
    }

    void createParents(ContentionOutput.CreateParents command) {
        int ticket = command.ticket();
        CompletableFuture<Void> created = lastingParent
                ? RecipeUtils.ensureExists(client, parent, new byte[0], CreateOptions.DEFAULT.withParents())
                : RecipeUtils.ensureContainer(client, parent);
        created.whenComplete((made, error) -> {
            if (unwrapped(error) instanceof NoNodeException) {
                // other clients delete the parents as fast as this one creates them
                answers.accept(new ContentionInput.Failed(ticket, ContentionFailure.TRANSIENT));
            } else {
                answer(ticket, error, () -> new ContentionInput.ParentsCreated(ticket));
            }
        });
    }

    void list(ContentionOutput.ListChildren command) {
        int ticket = command.ticket();
        String name = own;
        List<String> known = command.recalled() && name != null ? participants.exactListingFor(name) : null;
        if (known != null) {
            answers.accept(new ContentionInput.Listed(ticket, known));
            return;
        }
        CompletableFuture<?> synced = syncIf(command.confirmed());
        client.getChildrenAsync(parent)
                .whenComplete((children, error) -> synced.whenComplete((done, syncError) ->
                        answer(ticket, error == null ? syncError : error, () -> listed(ticket, children))));
    }

    private ContentionInput listed(int ticket, NodeChildren children) {
        List<String> names = AdmissionRule.participants(children.names());
        participants.listed(names);
        return new ContentionInput.Listed(ticket, names);
    }

    void watchChildren(ContentionOutput.WatchChildren command) {
        int ticket = command.ticket();
        PendingWatch watch = watches.open(
                parent, WatcherType.CHILDREN, event -> answers.accept(new ContentionInput.ChildrenChanged(ticket)));
        client.getChildrenAsync(parent, watch).whenComplete((children, error) -> {
            watch.answered(error);
            answer(ticket, error, () -> listed(ticket, children));
        });
    }

    void watch(ContentionOutput.WatchNode command) {
        int ticket = command.ticket();
        if (!command.name().equals(own) && participants.follow(command.name(), ticket, answers)) {
            followed.add(command.name());
            return;
        }
        String path = ZnodePath.child(parent, command.name());
        CompletableFuture<?> synced = syncIf(command.confirmed());
        PendingWatch watch = watches.open(path, WatcherType.DATA, event -> answers.accept(eventOf(ticket, event)));
        // getData instead of exists, which would leave a watch on a missing node
        client.getDataAsync(path, watch).whenComplete((node, error) -> {
            watch.answered(error);
            synced.whenComplete((done, syncError) -> {
                if (error instanceof NoNodeException && syncError == null) {
                    answers.accept(new ContentionInput.NodeMissing(ticket));
                } else {
                    answer(ticket, syncError == null ? error : syncError, () -> seen(ticket, node));
                }
            });
        });
    }

    private static ContentionInput seen(int ticket, NodeData node) {
        return new ContentionInput.NodeSeen(
                ticket, node.stat().czxid(), node.stat().ephemeralOwner(), ParticipantInspector.isAsked(node.data()));
    }

    void remove(ContentionOutput.RemoveNode command) {
        int ticket = command.ticket();
        client.deleteAsync(ZnodePath.child(parent, command.name())).whenComplete((done, error) -> {
            if (error instanceof BatonException refused
                    && failureOf(refused) == ContentionFailure.REFUSED
                    && !isEnd(refused)) {
                LOG.warn(
                        "cannot delete the participant's node, it stays until the session ends path={} node={}",
                        parent,
                        command.name(),
                        error);
            }
            if (error == null || error instanceof NoNodeException) {
                participants.removed(command.name());
            }
            answer(ticket, error, () -> new ContentionInput.Removed(ticket));
        });
    }

    /**
     * Sends a sync before the read that follows, if it is needed. The reply of the read counts only together with that
     * of the sync.
     */
    private CompletableFuture<?> syncIf(boolean confirmed) {
        return confirmed ? client.syncAsync(parent) : CompletableFuture.completedFuture(null);
    }

    private static ContentionInput eventOf(int ticket, WatchedEvent event) {
        return event.type() == WatchEventType.NODE_DELETED
                ? new ContentionInput.NodeDeleted(ticket)
                : new ContentionInput.NodeChanged(ticket);
    }

    private void answer(int ticket, @Nullable Throwable error, Supplier<ContentionInput> success) {
        Throwable cause = unwrapped(error);
        if (cause == null) {
            answers.accept(success.get());
        } else if (isEnd(cause)) {
            refusal = cause;
            answers.accept(new ContentionInput.ClientClosed());
        } else if (cause instanceof BatonException known && failureOf(known) != ContentionFailure.REFUSED) {
            answers.accept(new ContentionInput.Failed(ticket, failureOf(known)));
        } else {
            refuse(ticket, cause);
        }
    }

    private void refuse(int ticket, Throwable cause) {
        refusal = cause;
        answers.accept(new ContentionInput.Failed(ticket, ContentionFailure.REFUSED));
    }

    private static boolean isEnd(Throwable error) {
        return error instanceof ClientClosedException || error instanceof AuthFailedException;
    }

    private static ContentionFailure failureOf(BatonException error) {
        if (error instanceof NoNodeException) {
            return ContentionFailure.NODE_MISSING;
        }
        if (error.applied() == Applied.UNKNOWN) {
            return ContentionFailure.OUTCOME_UNKNOWN;
        }
        return error.retryable() ? ContentionFailure.TRANSIENT : ContentionFailure.REFUSED;
    }

    private static @Nullable Throwable unwrapped(@Nullable Throwable error) {
        return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    }
}
