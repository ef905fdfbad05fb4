package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.Transaction;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.Stat;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call to {@link WorkQueue#take} or {@link WorkQueue#poll}. It tries to claim the items that the reader offers
 * until one claim succeeds.
 */
final class ClaimAttempt<T> implements QueueReader.Taker {
    private static final SafeLogger LOG = SafeLogger.of(ClaimAttempt.class);
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(5);

    // operation indexes in the claim transaction
    private static final int CHECK_ITEM = 0;
    private static final int CREATE_HOLDER = 1;
    private static final int COUNT_ATTEMPT = 2;

    private final WorkQueue<T> queue;
    private final BatonClient client;
    private final QueueLayout layout;
    private final WorkQueueReader reader;

    /** Whether the call is made on behalf of a {@link WorkQueueConsumer}. */
    private final boolean forHandler;

    private final CompletableFuture<Optional<WorkItem<T>>> result = new CompletableFuture<>();

    ClaimAttempt(WorkQueue<T> queue, boolean forHandler) {
        this.queue = queue;
        this.client = queue.client;
        this.layout = queue.layout;
        this.reader = queue.reader;
        this.forHandler = forHandler;
        result.whenComplete((item, error) -> reader.ended(this));
    }

    CompletableFuture<Optional<WorkItem<T>>> result() {
        return result;
    }

    @Override
    public boolean hasEnded() {
        return result.isDone();
    }

    @Override
    public void fail(Throwable error) {
        result.completeExceptionally(error);
    }

    @Override
    public void offer(String name) {
        new Offer(name).prepare();
    }

    /** The steps to take one item: read its attempt history if it has one, claim it, and read its data. */
    private final class Offer {
        private final String name;
        private final String itemPath;
        private final String claimPath;
        private final String attemptsPath;
        private final QueueIndex index = reader.index();
        private final long generation = reader.generation();

        /** Distinguishes this claim from other claims of the same session. */
        private final String id = UUID.randomUUID().toString();

        private final OpenClaims.Entry entry = queue.openClaims.newEntry();
        private Attempts before = Attempts.NONE;
        private @Nullable Stat attemptsStat;

        Offer(String name) {
            this.name = name;
            this.itemPath = ZnodePath.child(layout.path, name);
            this.claimPath = ZnodePath.child(layout.claimPath, name);
            this.attemptsPath = layout.pathOf(ItemNote.attempts(name, index.incarnation()));
        }

        void prepare() {
            layout.ensureParents().thenCompose(done -> readAttempts()).whenComplete((done, error) -> {
                if (error == null) {
                    claimIfAllowed();
                } else {
                    reader.readFailed(name, CallbackFuture.unwrapped(error));
                    tryAgain(CallbackFuture.unwrapped(error));
                }
            });
        }

        private CompletableFuture<Void> readAttempts() {
            if (!index.hasAttempts(name)) {
                return CompletableFuture.completedFuture(null);
            }
            return client.getDataAsync(attemptsPath)
                    .thenAccept(node -> {
                        before = Attempts.decode(node.text());
                        attemptsStat = node.stat();
                    })
                    .exceptionally(error -> Failures.ignoring(NoNodeException.class, error));
        }

        private boolean isExhausted() {
            return before.isExhausted(queue.options.maxAttempts());
        }

        private void claimIfAllowed() {
            // Check again that the item is still claimable. We have just read its attempt history, and watch events
            // arrive before replies, so the index now includes any retry delay that was written together with that
            // history.
            if (hasEnded() || !reader.mayClaim(index) || !index.isClaimable(name)) {
                startOver();
                return;
            }
            // An exhausted item is claimed only to be dead-lettered, so it cannot cause another crash.
            boolean retriesCrash = before.unfinished() && !isExhausted();
            if (retriesCrash && !reader.acquireCrashRetrySlot(name)) {
                queue.warnings.warn("skipping " + name + " until this client has finished "
                        + CrashRetrySlot.of(queue.context).item() + ", because consumers crashed on both items");
                startOver();
                return;
            }
            entry.add();
            if (retriesCrash) {
                entry.onRemoval(CrashRetrySlot.of(queue.context)::release);
            }
            Futures.futureOf(this::claim).whenComplete((done, error) -> {
                if (error != null) {
                    tryAgain(CallbackFuture.unwrapped(error));
                }
            });
        }

        /**
         * Claims the item, counts the attempt, and reads the item. The read is pipelined, and the server executes it
         * after the claim.
         */
        private CompletableFuture<Void> claim() {
            Attempts attempts = isExhausted() ? before : before.begin();
            Transaction claim = client.transaction().check(itemPath).create(holderPath(), new byte[0], WorkQueue.CLAIM);
            // Create or update the znode that records the attempts. Either operation fails if another consumer has
            // recorded an attempt in the meantime.
            claim = attemptsStat == null
                    ? claim.create(attemptsPath, attempts.encode())
                    : claim.setData(attemptsPath, attempts.encode(), attemptsStat.version());
            for (ItemNote delay : index.delaysOf(name)) {
                claim = claim.delete(layout.pathOf(delay));
            }
            // The transaction creates the holder znode first and the claim znode last, because other consumers
            // recognize its start and end by the watch events for these two znodes.
            claim = reader.line()
                    .redeem(name, claim)
                    .create(claimPath, id.getBytes(StandardCharsets.US_ASCII), WorkQueue.CLAIM);
            long sentMillis = queue.dueTimeCheck.nowMillis();
            CompletableFuture<TransactionResult> claiming = claim.commitAsync();
            CompletableFuture<NodeData> reading = client.getDataAsync(itemPath);
            claiming.whenComplete((created, claimError) -> reading.whenComplete((node, readError) -> {
                if (claimError != null) {
                    claimFailed(CallbackFuture.unwrapped(claimError));
                    return;
                }
                Stat holder = created.created(CREATE_HOLDER).stat();
                queue.dueTimeCheck.compareWithClaim(holderPath(), holder, sentMillis);
                claimed(claimOf(holder), attempts, node, readError);
            }));
            return CompletableFuture.completedFuture(null);
        }

        private String holderPath() {
            return claimPath + "-" + id;
        }

        private ItemClaim claimOf(Stat stat) {
            return new ItemClaim(
                    claimPath,
                    holderPath(),
                    stat.czxid(),
                    stat.ephemeralOwner(),
                    index.incarnation(),
                    attemptsPath,
                    before);
        }

        private void claimed(
                ItemClaim claim, Attempts attempts, @Nullable NodeData node, @Nullable Throwable readError) {
            if (node == null) {
                if (readError != null) {
                    reader.readFailed(name, readError);
                }
                giveUp(claim, readError instanceof NoNodeException ? null : readError);
                return;
            }
            if (generation != reader.generation()) {
                // the queue may have been recreated, so the name may now belong to a different item
                giveUp(claim, null);
                return;
            }
            byte[] data = node.data();
            try {
                ItemCodec.Content content = ItemCodec.decode(data == null ? new byte[0] : data);
                if (!content.values().isEmpty()) {
                    deliver(new WorkItem<>(queue, itemPath, claim, attempts, entry, node, content, generation));
                    return;
                }
                LOG.warn("skipping a queue znode that has no value path={} name={}", layout.path, name);
            } catch (IOException e) {
                LOG.warn("skipping a queue znode that is not a valid item path={} name={}", layout.path, name, e);
            }
            // Give up the claim before skipping the znode, so that it does not stay claimed by this session.
            claim.releaseAsync(client).thenRun(() -> {
                entry.remove();
                reader.skip(name);
                reader.next(ClaimAttempt.this);
            });
        }

        private void deliver(WorkItem<T> item) {
            // The item has no attempts left. Dead-letter it, and keep this call waiting for the next item.
            if (isExhausted()) {
                item.deadLetter().whenComplete((done, error) -> {
                    if (error == null || error instanceof LockLostException || isTransient(error)) {
                        reader.next(ClaimAttempt.this);
                    } else {
                        reader.defer(name);
                        fail(error);
                    }
                });
                return;
            }
            if (!forHandler) {
                entry.takenByApplication(item);
            }
            // A closing client has already released the items that it held, so it would never release this newly
            // claimed item. Do that here.
            if (queue.context.isClosing()) {
                item.release();
                reader.next(ClaimAttempt.this);
            } else if (!result.complete(Optional.of(item))) {
                // The call timed out or was cancelled while the claim was in flight.
                item.release();
            }
        }

        /** Removes a claim whose item will not be delivered, and tries again. */
        private void giveUp(ItemClaim claim, @Nullable Throwable error) {
            claim.releaseAsync(client).thenRun(() -> {
                if (error == null) {
                    startOver();
                } else {
                    tryAgain(error);
                }
            });
        }

        private void startOver() {
            entry.remove();
            reader.offerAgain(name, ClaimAttempt.this);
        }

        private void tryAgain(Throwable error) {
            entry.remove();
            if (isTransient(error)) {
                reader.putBackAndOfferAnother(name, ClaimAttempt.this);
            } else {
                reader.putBack(name);
                fail(error);
            }
        }

        private void claimFailed(Throwable error) {
            if (error instanceof BatonException known && known.applied() == Applied.UNKNOWN) {
                lookUp();
                return;
            }
            int operation =
                    error instanceof ServerErrorException rejected ? rejected.opIndex() : ServerErrorException.NO_INDEX;
            boolean missing = error instanceof NoNodeException;
            if (missing && (operation == CREATE_HOLDER || (operation == COUNT_ATTEMPT && attemptsStat == null))) {
                // A create failed because one of the queue's parent znodes for claims or item metadata was deleted.
                // Recreate it and retry.
                layout.parentIsMissing();
                startOver();
            } else if (missing || error instanceof NodeExistsException || error instanceof BadVersionException) {
                // Another consumer claimed or removed the item first.
                entry.remove();
                reader.offerAnother(name, ClaimAttempt.this);
            } else {
                if (operation == CHECK_ITEM || operation == COUNT_ATTEMPT) {
                    reader.readFailed(name, error);
                }
                tryAgain(error);
            }
        }

        /** Checks the holder znode to find out whether the claim succeeded, after its reply was lost. */
        private void lookUp() {
            Requests.retry(
                            client,
                            LOOKUP_TIMEOUT,
                            () -> Requests.afterQuorumSync(client, claimPath, () -> client.existsAsync(holderPath())))
                    .whenComplete((holder, error) -> {
                        if (error != null) {
                            tryAgain(CallbackFuture.unwrapped(error));
                        } else if (holder.isPresent()) {
                            // The claim succeeded, although its reply was lost. Undo the claim, so that the attempt
                            // does not count, and start over.
                            giveUp(claimOf(holder.get()), null);
                        } else {
                            entry.remove();
                            reader.putBackAndOfferAnother(name, ClaimAttempt.this);
                        }
                    });
        }
    }

    private static boolean isTransient(Throwable error) {
        return error instanceof BatonException known && known.retryable() && !Failures.isFinal(error);
    }
}
