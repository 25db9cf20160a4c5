package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader applies a shortened retention only after the other brokers have its metadata. */
final class RetentionGateTest extends OneOfThreeBrokers {
    private static final TopicId OTHER_ID = new TopicId(9, 9);

    private final TreeMap<Long, CompletableFuture<Boolean>> waits = new TreeMap<>();
    private final RetentionGate gate =
            new RetentionGate(
                    metadata::image,
                    (index, _) -> {
                        var wait = new CompletableFuture<Boolean>();
                        assertThat(waits.put(index, wait)).isNull();
                        return wait;
                    });

    @BeforeEach
    void createTopics() {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        create("other", OTHER_ID, List.of(List.of(1, 2)));
    }

    @Test
    void anUnchangedRetentionWaitsForNoBroker() {
        shorten("orders", "7");

        assertThat(gate.permits(OTHER_ID)).isTrue();
        assertThat(waits).isEmpty();
        assertThat(gate.takeRetry()).isFalse();
    }

    @Test
    void aShortenedRetentionIsRetriedOnceTheOtherBrokersHaveIt() {
        shorten("orders", "7");

        assertThat(gate.permits(ORDERS_ID)).isFalse();
        assertThat(gate.permits(ORDERS_ID)).isFalse();
        assertThat(gate.takeRetry()).isFalse();
        assertThat(waits).containsOnlyKeys(metadata.image().appliedIndex());

        waits.lastEntry().getValue().complete(true);

        assertThat(gate.takeRetry()).isTrue();
        assertThat(gate.permits(ORDERS_ID)).isTrue();
        assertThat(gate.takeRetry()).isFalse();
    }

    @Test
    void aConfirmationCoversNoLaterChange() {
        shorten("orders", "7");
        assertThat(gate.permits(ORDERS_ID)).isFalse();
        shorten("other", "7");
        waits.lastEntry().getValue().complete(true);

        assertThat(gate.permits(OTHER_ID)).isFalse();
        assertThat(gate.permits(ORDERS_ID)).isTrue();

        waits.lastEntry().getValue().complete(true);
        assertThat(gate.permits(OTHER_ID)).isTrue();
    }

    private void shorten(String topic, String retentionMs) {
        submit(
                new MetadataCommand.SetTopicConfigs(
                        topic, List.of(new ConfigEdit.Put("retention.ms", retentionMs))));
    }
}
