package dev.baton.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.stream.StreamItem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class StreamSubscriptionTest {
    private final List<Object> signals = new ArrayList<>();
    private final Flow.Subscriber<StreamItem> subscriber = new Flow.Subscriber<>() {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            // Request nothing here: the test controls the demand.
        }

        @Override
        public void onNext(StreamItem item) {
            signals.add(item);
        }

        @Override
        public void onError(Throwable error) {
            signals.add(error.getClass());
        }

        @Override
        public void onComplete() {
            signals.add("complete");
        }
    };

    private static StreamItem created(String name, long zxid) {
        return new StreamItem.Change(StreamItem.ChangeType.CREATED, "/root/" + name, zxid, null, null);
    }

    private StreamSubscription withRoomForTwo() {
        StreamSubscription subscription = new StreamSubscription(subscriber, "/root", 2, Runnable::run);
        subscription.begin(List.of());
        return subscription;
    }

    @Test
    void droppedItemsAreReportedBeforeTheEndOfTheStream() {
        StreamSubscription subscription = withRoomForTwo();
        for (int zxid = 1; zxid <= 5; zxid++) {
            subscription.item(created("node", zxid));
        }
        subscription.ended();

        subscription.request(Long.MAX_VALUE);

        assertThat(signals)
                .containsExactly(created("node", 1), created("node", 2), new StreamItem.Gap("/root", 2, 5), "complete");
    }

    @Test
    void aGapIncludesATransactionThatWasDeliveredInPart() {
        StreamSubscription subscription = withRoomForTwo();
        List.of("a", "b", "c").forEach(name -> subscription.item(created(name, 7)));

        subscription.request(3);

        assertThat(signals).endsWith(new StreamItem.Gap("/root", 6, 7));
    }

    @Test
    void eachOverflowHasItsOwnGap() {
        StreamSubscription subscription = withRoomForTwo();
        for (int zxid = 1; zxid <= 6; zxid++) {
            subscription.item(created("node", zxid));
            if (zxid % 3 == 0) {
                subscription.request(3);
            }
        }

        assertThat(signals)
                .filteredOn(StreamItem.Gap.class::isInstance)
                .containsExactly(new StreamItem.Gap("/root", 2, 3), new StreamItem.Gap("/root", 5, 6));
    }

    @Test
    void aRejectedSubscriberReceivesTheError() {
        StreamSubscription subscription = new StreamSubscription(subscriber, "/root", 2, task -> {
            throw new RejectedExecutionException("shut down");
        });

        subscription.begin(List.of());

        assertThat(signals).containsExactly(RejectedExecutionException.class);
    }
}
