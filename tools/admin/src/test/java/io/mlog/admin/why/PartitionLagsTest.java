package io.mlog.admin.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeLag.Lag;
import io.mlog.protocol.PartitionOffset;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PartitionLagsTest {
    private static final TopicPartition READ = new TopicPartition("t", 0);
    private static final TopicPartition UNREPORTED = new TopicPartition("t", 1);
    private static final TopicPartition UNCOMMITTED = new TopicPartition("t", 2);
    private static final Lag BEHIND = lag(READ, 4, 6, OptionalLong.of(900));

    private final Map<TopicPartition, Lag> starts = new HashMap<>();
    private int scans;

    PartitionLagsTest() {
        for (TopicPartition each : List.of(READ, UNREPORTED, UNCOMMITTED)) {
            starts.put(each, lag(each, 0, 0, OptionalLong.empty()));
        }
    }

    @Test
    void aCommittedPartitionNeverShowsTheSharedEntry() {
        GroupLag lag = groupLag(Set.of(READ, UNREPORTED));

        assertThat(new HashMap<>(lag.lags()))
                .containsOnlyKeys(READ, UNCOMMITTED)
                .containsEntry(READ, BEHIND);
        assertThat(lag.lags().size()).isEqualTo(2);
        assertThat(lag.lags().get(UNREPORTED)).isNull();
        assertThat(lag.hasUnreadLag()).isTrue();
        assertThat(lag.uncommitted()).isEqualTo(Map.of(UNCOMMITTED, 10L));
    }

    @Test
    void theTotalsOfAGroupNeitherCopyNorScanTheSharedEntries() {
        GroupLag lag = groupLag(Set.of(READ));

        assertThat(lag.records()).isEqualTo(6);
        assertThat(lag.waitingMs()).isEqualTo(100);
        assertThat(lag.isPartial()).isTrue();
        assertThat(lag.places()).singleElement().matches(place -> place.partition().equals(READ));
        assertThat(scans).isZero();
    }

    private GroupLag groupLag(Set<TopicPartition> committed) {
        Map<TopicPartition, Lag> counted =
                new AbstractMap<>() {
                    @Override
                    public Set<Entry<TopicPartition, Lag>> entrySet() {
                        scans++;
                        return starts.entrySet();
                    }

                    @Override
                    public @Nullable Lag get(Object key) {
                        return starts.get(key);
                    }

                    @Override
                    public int size() {
                        return starts.size();
                    }
                };
        var offsets = committed.stream().map(each -> new DescribeGroup.Offset(each, 4, 0)).toList();
        return new GroupLag(
                new DescribeGroup.Response(
                        "g",
                        "n1",
                        "classic",
                        "Empty",
                        "consumer",
                        1,
                        "range",
                        List.of(),
                        offsets,
                        List.of()),
                new PartitionLags(Map.of(READ, BEHIND), committed, Map.of("t", counted)),
                1000);
    }

    private static Lag lag(
            TopicPartition partition, long offset, long records, OptionalLong nextMs) {
        var at = new PartitionOffset(partition.topic(), partition.partition(), offset);
        return new Lag(at, 0, 10, records, nextMs, false, List.of(), false);
    }
}
