package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.node.RetryBackoff;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The names of a queue's items, with those that are free and due kept in order. Each change takes logarithmic time, so
 * the order stays exact without listing a long queue again. Not thread-safe.
 */
public final class QueueIndex {
    record Scheduled(long dueMillis, String item) {}

    private static final Comparator<Scheduled> BY_DUE_TIME =
            Comparator.comparingLong(Scheduled::dueMillis).thenComparing(Scheduled::item);

    private final long incarnation;
    private final Set<String> items = new HashSet<>();
    private final Set<String> claims = new HashSet<>();

    /** The items that this client is taking or holds. */
    private final Set<String> reserved = new HashSet<>();

    /** The items that this client could not read. They must not block the ones behind them. */
    private final Set<String> deferred = new HashSet<>();

    /** The items that wait for this client's {@link CrashRetrySlot}. A new listing forgets them. */
    private final NavigableSet<String> setAside;

    /** The items that this client's handler could not start, with the time of its first try. */
    private final Map<String, Long> blockedSinceMillis = new HashMap<>();

    /** The blocked items that are due and available, and wait for {@link #admitBlocked}. */
    private final NavigableSet<Scheduled> blockedAndDue = new TreeSet<>(BY_DUE_TIME);

    /** The blocked item that was admitted last. */
    private @Nullable String admitted;

    /** The items that are due and available: not claimed, reserved, deferred, set aside or waiting for admission. */
    private final NavigableSet<String> free;

    /** The items that become free when they are due, and the free ones whose yielders are still waiting. */
    private final NavigableSet<Scheduled> scheduled = new TreeSet<>(BY_DUE_TIME);

    private final Map<String, Scheduled> scheduledByItem = new HashMap<>();
    private final Map<String, List<ItemNote>> notesByItem = new HashMap<>();

    /** The metadata znodes left over from an earlier queue at this path. */
    private final Set<ItemNote> outdatedNotes = new HashSet<>();

    private long nowMillis;
    private int listedClaimBytes;

    /**
     * Builds the index from a listing. For a long listing, the sorting is too slow for the event loop.
     *
     * @param incarnation the czxid of the queue's znode, or 0 if it does not exist
     */
    QueueIndex(
            Comparator<String> order,
            long incarnation,
            Collection<String> listedItems,
            Collection<String> listedClaims,
            Collection<ItemNote> listedNotes,
            long nowMillis) {
        this.free = new TreeSet<>(order);
        this.setAside = new TreeSet<>(order);
        this.incarnation = incarnation;
        this.nowMillis = nowMillis;
        listedNotes.forEach(note -> setNote(note, true));
        listedClaims.forEach(name -> setClaim(name, true));
        items.addAll(listedItems);
        listedItems.forEach(this::update);
    }

    /** Builds an index of items that are ordered by name and have no claims, notes or due times. */
    public static QueueIndex ofItems(Collection<String> listedItems) {
        return new QueueIndex(Comparator.naturalOrder(), 0, listedItems, List.of(), List.of(), Long.MAX_VALUE);
    }

    /** Copies the items that this client has reserved, deferred or found blocked from the index being replaced. */
    public void inherit(QueueIndex former) {
        former.reserved.forEach(name -> setReserved(name, true));
        former.deferred.forEach(this::defer);
        former.blockedSinceMillis.forEach(this::block);
    }

    long incarnation() {
        return incarnation;
    }

    public void setItem(String name, boolean exists) {
        if (!exists) {
            deferred.remove(name);
            setAside.remove(name);
            blockedSinceMillis.remove(name);
        }
        set(items, name, exists);
    }

    void setClaim(String name, boolean exists) {
        if (exists) {
            setAside.remove(name); // another client is making an attempt, which may end without a crash
        }
        setHeld(claims, name, exists);
    }

    public void setReserved(String name, boolean isReserved) {
        setHeld(reserved, name, isReserved);
    }

    private void setHeld(Set<String> names, String name, boolean present) {
        boolean before = claims.contains(name) || reserved.contains(name);
        set(names, name, present);
        if (before != (claims.contains(name) || reserved.contains(name))) {
            listedClaimBytes += (before ? -1 : 1) * QueueLayout.listedClaimBytes(name.length());
        }
    }

    /** Returns the size of a listing of the claims, once this client has claimed the items that it has reserved. */
    int listedClaimBytes() {
        return listedClaimBytes;
    }

    /** Hides an item until {@link #restoreDeferredIfNoneFree} restores it. */
    public void defer(String name) {
        set(deferred, name, items.contains(name));
    }

    public void restoreDeferredIfNoneFree() {
        if (free.isEmpty()) {
            List.copyOf(deferred).forEach(name -> set(deferred, name, false));
        }
    }

    /** Hides an item until it is claimed or {@link #restoreFirstSetAside} restores it. */
    void setAside(String name) {
        set(setAside, name, true);
    }

    boolean hasSetAside() {
        return !setAside.isEmpty();
    }

    /** Restores only one, because a crash can leave thousands, and each would be read and set aside again. */
    void restoreFirstSetAside() {
        if (hasSetAside()) {
            set(setAside, setAside.first(), false);
        }
    }

    /**
     * Marks an item as blocked, so that it becomes free only through {@link #admitBlocked}.
     *
     * @return since when the item has been blocked
     */
    long block(String name, long sinceMillis) {
        if (items.contains(name) && blockedSinceMillis.putIfAbsent(name, sinceMillis) == null) {
            free.remove(name);
            update(name);
        }
        return blockedSinceMillis.getOrDefault(name, sinceMillis);
    }

    void unblock(String name) {
        if (blockedSinceMillis.remove(name) != null) {
            update(name);
        }
    }

    int blockedCount() {
        return blockedSinceMillis.size();
    }

    /**
     * Frees the blocked item that has been due the longest, unless the previous one is still free. If they all became
     * free when due, the first ones in the queue could be due again before the others have had a turn.
     */
    void admitBlocked() {
        if (!blockedAndDue.isEmpty() && (admitted == null || !free.contains(admitted))) {
            admitted = blockedAndDue.first().item();
            free.add(admitted);
            update(admitted);
        }
    }

    /** Returns the clients that must leave an item to the others for now, because it has failed on them. */
    List<String> yieldersOf(String name) {
        ItemNote note = yieldingNote(name);
        return note == null ? List.of() : note.yielders();
    }

    private @Nullable ItemNote yieldingNote(String name) {
        for (ItemNote note : notesByItem.getOrDefault(name, List.of())) {
            if (!note.yielders().isEmpty() && nowMillis - note.dueMillis() < RetryBackoff.YIELD_MILLIS) {
                return note;
            }
        }
        return null;
    }

    public boolean hasFree() {
        return !free.isEmpty();
    }

    boolean isClaimed(String name) {
        return claims.contains(name);
    }

    boolean isReserved(String name) {
        return reserved.contains(name);
    }

    /** Returns whether an item exists, is due and is unclaimed, even if this client has reserved or deferred it. */
    public boolean isClaimable(String name) {
        return items.contains(name) && !claims.contains(name) && dueMillis(name) <= nowMillis;
    }

    int claimCount() {
        return claims.size();
    }

    /** Advances the clock, making the items that have become due available. */
    void advanceTo(long newNowMillis) {
        boolean backwards = newNowMillis < nowMillis;
        nowMillis = newNowMillis;
        if (backwards) {
            List.copyOf(free).forEach(this::update);
        }
        while (!scheduled.isEmpty() && scheduled.first().dueMillis() <= nowMillis) {
            update(scheduled.first().item());
        }
    }

    /** Returns a view of the free items, in order. */
    Collection<String> free() {
        return Collections.unmodifiableCollection(free);
    }

    @Nullable
    public String firstFree() {
        return free.isEmpty() ? null : free.first();
    }

    public List<String> firstFree(int count) {
        return free.stream().limit(count).toList();
    }

    /** Returns the item that becomes due next. */
    @Nullable
    Scheduled firstScheduled() {
        return scheduled.isEmpty() ? null : scheduled.first();
    }

    long dueMillis(String name) {
        long due = QueueLayout.dueMillis(name);
        for (ItemNote note : notesByItem.getOrDefault(name, List.of())) {
            due = Math.max(due, note.dueMillis());
        }
        return due;
    }

    // ---- notes ----

    void setNote(ItemNote note, boolean exists) {
        if (note.incarnation() == incarnation) {
            setNote(note.item(), note, exists);
        } else if (exists) {
            outdatedNotes.add(note);
        } else {
            outdatedNotes.remove(note);
        }
    }

    private void setNote(String item, ItemNote note, boolean exists) {
        List<ItemNote> notes = notesByItem.computeIfAbsent(item, absent -> new ArrayList<>(2));
        notes.remove(note);
        if (exists) {
            notes.add(note);
        } else if (notes.isEmpty()) {
            notesByItem.remove(item);
        }
        if (note.isDelay()) {
            update(item);
        }
    }

    boolean hasAttempts(String item) {
        return notesByItem.getOrDefault(item, List.of()).contains(ItemNote.attempts(item, incarnation));
    }

    List<ItemNote> delaysOf(String item) {
        return notesByItem.getOrDefault(item, List.of()).stream()
                .filter(ItemNote::isDelay)
                .toList();
    }

    /** Returns whether any metadata znodes remain for an item that no longer exists. */
    boolean isOrphaned(String item) {
        return notesByItem.containsKey(item) && !items.contains(item);
    }

    /** Returns whether there are metadata znodes of items that no longer exist. */
    boolean hasOrphans() {
        return !outdatedNotes.isEmpty() || !items.containsAll(notesByItem.keySet());
    }

    private void set(Set<String> names, String name, boolean present) {
        if (present ? names.add(name) : names.remove(name)) {
            update(name);
        }
    }

    private void update(String name) {
        Scheduled former = scheduledByItem.remove(name);
        if (former != null) {
            scheduled.remove(former);
            blockedAndDue.remove(former);
        }
        if (!items.contains(name)
                || claims.contains(name)
                || reserved.contains(name)
                || deferred.contains(name)
                || setAside.contains(name)) {
            free.remove(name);
            return;
        }
        long due = dueMillis(name);
        if (due > nowMillis) {
            free.remove(name);
            schedule(scheduled, name, due);
            return;
        }
        if (blockedSinceMillis.containsKey(name) && !free.contains(name)) {
            schedule(blockedAndDue, name, due);
            return;
        }
        free.add(name);
        ItemNote yielding = yieldingNote(name);
        if (yielding != null) {
            schedule(scheduled, name, yielding.dueMillis() + RetryBackoff.YIELD_MILLIS);
        }
    }

    private void schedule(Set<Scheduled> target, String name, long millis) {
        Scheduled entry = new Scheduled(millis, name);
        target.add(entry);
        scheduledByItem.put(name, entry);
    }
}
