package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.partitions.Partition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When checkpoints are written: what no start would find out by itself must be in them. */
class CheckpointedMarksTest extends OneOfThreeBrokers {
    @Test
    void deletedRecordsMoveALogAsNewOnesDo() {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        Partition orders = hosted(ORDERS);
        CheckpointedMarks marks = new CheckpointedMarks();
        assertThat(marks.haveMoved(hosted.all())).isTrue();
        assertThat(marks.haveMoved(hosted.all())).isFalse();

        append(0);
        assertThat(marks.haveMoved(hosted.all())).isTrue();
        assertThat(marks.haveMoved(hosted.all())).isFalse();

        orders.log().advanceLogStart(1);
        assertThat(marks.haveMoved(hosted.all())).isTrue();
        assertThat(marks.haveMoved(hosted.all())).isFalse();
    }
}
