package io.mlog.broker.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MetadataLeadershipTest {
    private static final TopicId ID = new TopicId(1, 1);
    private static final int EPOCH = 4;

    private final List<CompletableFuture<Long>> barriers = new ArrayList<>();
    private MetadataImage image = imageWith(ID, EPOCH);
    private final MetadataLeadership leadership =
            new MetadataLeadership(this::barrier, () -> image);

    @Test
    void callsDuringABarrierShareTheNextOne() {
        CompletableFuture<Void> first = confirm();
        CompletableFuture<Void> second = confirm();
        CompletableFuture<Void> third = confirm();
        assertThat(barriers).hasSize(1);

        barriers.getFirst().complete(1L);
        assertThat(first).isCompletedWithValue(null);
        assertThat(second).isNotDone();

        barriers.getLast().complete(1L);
        assertThat(second).isCompletedWithValue(null);
        assertThat(third).isCompletedWithValue(null);
        assertThat(barriers).hasSize(2);
    }

    @Test
    void failsIfTheBarrierShowsAnotherLeaderEpochOrTopic() {
        for (MetadataImage next :
                List.of(imageWith(ID, EPOCH + 1), imageWith(new TopicId(2, 2), EPOCH))) {
            image = imageWith(ID, EPOCH);
            CompletableFuture<Void> confirmed = confirm();
            image = next;
            barriers.getLast().complete(2L);
            assertNotLeader(confirmed);
        }
    }

    @Test
    void failsWithoutAControllerAndRecovers() {
        CompletableFuture<Void> isolated = confirm();
        barriers.getLast().completeExceptionally(new MlogException(ErrorCode.NOT_CONTROLLER, "-"));
        assertNotLeader(isolated);

        CompletableFuture<Void> later = confirm();
        barriers.getLast().complete(1L);
        assertThat(later).isCompletedWithValue(null);
    }

    private static void assertNotLeader(CompletableFuture<Void> confirmed) {
        assertThat(((MlogException) confirmed.exceptionNow()).code())
                .isEqualTo(ErrorCode.NOT_LEADER);
    }

    private CompletableFuture<Void> confirm() {
        return leadership.confirm(new TopicIdPartition(ID, 0), new TopicPartition("t", 0), EPOCH);
    }

    private CompletableFuture<Long> barrier() {
        barriers.add(new CompletableFuture<>());
        return barriers.getLast();
    }

    private static MetadataImage imageWith(TopicId id, int leaderEpoch) {
        var partition = new PartitionImage(0, List.of(1), List.of(1), 1, leaderEpoch, 0);
        return new MetadataImage(
                1,
                1,
                MetadataLevel.NEWEST,
                "c",
                Map.of("t", new TopicImage("t", id, List.of(partition), Map.of())),
                Map.of(id, "t"),
                Map.of(),
                2,
                0,
                Map.of(),
                AccessImage.EMPTY);
    }
}
