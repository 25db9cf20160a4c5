package io.mlog.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.FakeCaller;
import io.mlog.model.Operation;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.PreviewChanges.Effect;
import io.mlog.protocol.PreviewChanges.Request;
import io.mlog.protocol.PreviewChanges.Response;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PreviewTest {
    @AutoClose private final InspectedBroker broker = new InspectedBroker();
    private final MemoryLog log = broker.addPartition("orders");

    /** Ten records, which are 10, 9, ... 1 ms old. */
    @BeforeEach
    void append() {
        for (int age = 10; age > 0; age--) {
            log.append(InspectedBroker.NOW_MS - age, "value");
        }
    }

    @Test
    void aShorterRetentionCountsTheRecordsBeyondTheLimit() {
        Effect byAge = only(alter("retention.ms", "7"));
        assertThat(byAge.reason()).contains("7 (", "7 milliseconds)");
        assertThat(byAge.records()).isEqualTo(3);
        assertThat(byAge.localBytes()).isEqualTo(log.status().sizeBytes() * 3 / 10);

        assertThat(only(alter("retention.bytes", "" + log.status().sizeBytes() / 5)).records())
                .isEqualTo(8);
    }

    @Test
    void harmlessAndInvalidChangesHaveNoEffect() {
        assertThat(preview(alter("retention.ms", "-1"), Caller.UNRESTRICTED).effects()).isEmpty();
        assertThat(preview(alter("retention.ms", "-7"), Caller.UNRESTRICTED).effects()).isEmpty();
    }

    @Test
    void remoteRecordsAreCounted() {
        log.remote =
                Optional.of(
                        new PartitionStatus.Remote(6, 8, 8000, 0, 0, false, "", "", false, false));

        Effect effect = only(Request.ofRecords(List.of(new PartitionOffset("orders", 0, 5))));
        assertThat(List.of(effect.records(), effect.localBytes(), effect.remoteBytes()))
                .containsExactly(5L, 0L, 5000L);
    }

    @Test
    void partitionsThatAreOfflineOrLedElsewhereAreNotCounted() {
        broker.addPartition("orders", 2, InspectedBroker.ALL, InspectedBroker.ALL).append(1, "v");
        broker.addPartition("orders").online = false;

        Effect effect = only(Request.ofDeletion("orders", false));
        assertThat(effect.partitions()).isEqualTo(3);
        assertThat(effect.counted()).isOne();
        assertThat(effect.records()).isEqualTo(10);
    }

    @Test
    void aDeletionIsNotCalledReversibleIfThisBrokerWouldDropTheFiles() {
        broker.topics.metadataVersion = MetadataLevel.NEWEST;
        broker.addPartition("lone", 1, List.of(1), List.of(1));
        assertThat(only(Request.ofDeletion("lone", false)).undoMs()).isPresent();

        broker.withoutSpace.addAll(broker.topics.metadata().topicNames().keySet());

        Effect lone = only(Request.ofDeletion("lone", false));
        assertThat(lone.undoMs()).isEmpty();
        assertThat(lone.undo()).contains("cannot be undone, because the disk of n1 is nearly full");
        assertThat(only(Request.ofDeletion("orders", false)).undo()).contains("may be final", "n1");
    }

    @Test
    void aHiddenTopicLooksLikeOneThatDoesNotExist() {
        Caller blind = new FakeCaller((operation, _, _) -> operation != Operation.DESCRIBE);
        Response nothing = new Response(List.of(), List.of(), true);

        assertThat(preview(Request.ofDeletion("orders", false), blind)).isEqualTo(nothing);
        assertThat(preview(Request.ofDeletion("missing", false), blind)).isEqualTo(nothing);
        assertThat(preview(alter("retention.ms", "7"), blind)).isEqualTo(nothing);
        assertThat(
                        preview(
                                alter("retention.ms", "7"),
                                new FakeCaller(
                                        (operation, _, _) -> operation == Operation.DESCRIBE)))
                .isEqualTo(nothing);
    }

    @Test
    void theEffectsOfSettingsNeedThePermissionToDescribeThem() {
        Request lower =
                Request.ofSettings(Optional.empty(), Map.of("retention-ms", Optional.of("7")));
        assertThat(preview(lower, Caller.UNRESTRICTED).settings()).isNotEmpty();

        assertThat(preview(lower, new FakeCaller((_, _, _) -> false)))
                .isEqualTo(new Response(List.of(), List.of(), true));
    }

    private static Request alter(String config, String value) {
        return Request.of(
                new AlterTopic.Request(
                        "orders", OptionalInt.empty(), Map.of(config, Optional.of(value))));
    }

    private Effect only(Request request) {
        List<Effect> effects = preview(request, Caller.UNRESTRICTED).effects();
        assertThat(effects).hasSize(1);
        return effects.getFirst();
    }

    private Response preview(Request request, Caller caller) {
        return broker.inspections.preview(request, caller).join();
    }
}
