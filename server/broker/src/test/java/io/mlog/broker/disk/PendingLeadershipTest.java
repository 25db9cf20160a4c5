package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.topics.MetadataTopics;
import io.mlog.broker.topics.TieringRules;
import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A broker knows which replicas a metadata change may still make leaders. */
class PendingLeadershipTest extends OneOfThreeBrokers {
    private static final TopicPartition NEXT_IN_LINE = ORDERS;
    private static final TopicPartition LAST_IN_LINE = new TopicPartition("orders", 1);
    private static final TopicPartition LED = new TopicPartition("orders", 2);
    private static final TopicPartition ELSEWHERE = new TopicPartition("orders", 3);

    private MetadataTopics withOrders() {
        create(
                "orders",
                ORDERS_ID,
                List.of(List.of(2, 1), List.of(3, 1), List.of(1, 2), List.of(2, 3)));
        return new MetadataTopics(
                metadata,
                reconciler::actedOn,
                hosted,
                () -> new MetadataTopics.Defaults(true, 1),
                new TieringRules(BrokerConfig.ofFlags()::settings, Map::of),
                () -> ORDERS_ID,
                Runnable::run,
                MetadataTopics.Others.NONE);
    }

    private static List<TopicPartition> pending(MetadataTopics topics) {
        return List.of(NEXT_IN_LINE, LAST_IN_LINE, LED, ELSEWHERE).stream()
                .filter(topics::mayLeadSoon)
                .toList();
    }

    @Test
    void anElectedReplicaIsPendingUntilItHasTakenItsRole() {
        MetadataTopics topics = withOrders();
        assertThat(topics.isApplyingMetadata()).isFalse();

        submit(new MetadataCommand.FenceBroker(2, 20));
        assertThat(topics.isApplyingMetadata()).isTrue();
        assertThat(pending(topics)).containsExactly(NEXT_IN_LINE);

        act();
        assertThat(topics.isApplyingMetadata()).isFalse();
        assertThat(pending(topics)).isEmpty();
    }

    @Test
    void everyFollowerInTheIsrIsPendingWhileACommandIsBeingApplied() {
        MetadataTopics topics = withOrders();

        metadata.applying = true;

        assertThat(topics.isApplyingMetadata()).isTrue();
        assertThat(pending(topics)).containsExactly(NEXT_IN_LINE, LAST_IN_LINE);
    }

    @Test
    void aBrokerThatHasLeftTheIsrRedirectsAtOnce() {
        MetadataTopics topics = withOrders();
        submit(new MetadataCommand.BeginShutdown(1, 10));
        act();

        metadata.applying = true;

        assertThat(pending(topics)).isEmpty();
    }
}
