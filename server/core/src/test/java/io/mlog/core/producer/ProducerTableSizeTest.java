package io.mlog.core.producer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ProducerTableSizeTest {
    /** What each of 100 partitions may use for new producers with a heap of 256 MB. */
    private static final long PARTITION_BYTES = 185_000;

    @Test
    void tenThousandShortLivedProducersFitEvenIfTheyAreSpreadOverMinutes() {
        ProducerTable table = new ProducerTable();
        for (int id = 0; id < 10_000; id++) {
            ProducerEntry entry = new ProducerEntry(id, (short) 0, 0);
            entry.add(0, 1, id, 30L * id);
            table.put(entry);
        }

        assertThat(table.heapBytes()).isLessThan(PARTITION_BYTES);
    }
}
