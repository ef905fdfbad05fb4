package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests that fencing tokens increase even if a holder's znodes are newer than those of the participants queued behind
 * it.
 */
class FencingTokensIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds
    void eachPartOfAMultiLockHasATokenBetweenThoseOfItsOtherHolders(BackEnd on) throws Exception {
        BatonClient client = client(on);
        BatonClient other = client(on);
        String first = path + "/1";
        String second = path + "/2";
        String third = path + "/3";
        LockHandle busy = Mutex.on(other, second).acquire(LIMIT);
        CompletableFuture<MultiLockHandle> acquiring = MultiLock.of(
                        List.of(Mutex.on(client, first), Mutex.on(client, second), Mutex.on(client, third)))
                .acquireAsync(LIMIT);
        awaitChildren(on, second, 2);
        CompletableFuture<LockHandle> nextOfFirst = Mutex.on(other, first).acquireAsync(LIMIT);
        awaitChildren(on, first, 2);
        LockHandle previousOfThird = Mutex.on(other, third).acquire(LIMIT);
        previousOfThird.release();
        busy.release();
        MultiLockHandle all = get(acquiring);
        all.release();

        assertThat(all.fencingToken(first)).isLessThan(get(nextOfFirst).fencingToken());
        assertThat(all.fencingToken(second)).isGreaterThan(busy.fencingToken());
        assertThat(all.fencingToken(third)).isGreaterThan(previousOfThird.fencingToken());
        assertThatThrownBy(() -> all.fencingToken(path)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void aDowngradedLockKeepsTheTokenOfTheWriter(BackEnd on) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(on), path);
        LockHandle writer = lock.writeLock().acquire(LIMIT);
        CompletableFuture<LockHandle> next =
                DistributedReadWriteLock.on(client(on), path).writeLock().acquireAsync(LIMIT);
        awaitChildren(on, path, 2);

        LockHandle reader = lock.downgrade(writer);
        reader.release();

        assertThat(reader.fencingToken())
                .isEqualTo(writer.fencingToken())
                .isLessThan(get(next).fencingToken());
    }
}
