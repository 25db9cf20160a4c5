package io.mlog.schemas.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.protocol.FetchBatch;
import io.mlog.schemas.log.RegistryLog.Page;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a read from offset 10 has reached the end of the registry's topic. */
class SchemasReaderTest {
    private static final long OFFSET = 10;

    @Test
    void aHighWatermarkThatAdvancesDuringAFetchHidesNoRecords() {
        Page page = read(fetched(OFFSET, 12), fetched(12, 12));

        assertThat(page.nextOffset()).isEqualTo(12);
        assertThat(page.last()).isTrue();
    }

    @Test
    void anOpenTransactionEndsTheRead() {
        Page page = read(fetched(OFFSET, 12), fetched(OFFSET, 12));

        assertThat(page.nextOffset()).isEqualTo(OFFSET);
        assertThat(page.last()).isTrue();
    }

    @Test
    void aReadAtTheHighWatermarkTakesOneFetch() {
        assertThat(read(fetched(OFFSET, OFFSET)).last()).isTrue();
    }

    private static FetchBatch.Response fetched(long nextOffset, long highWatermark) {
        return new FetchBatch.Response(List.of(), nextOffset, highWatermark, 0, Optional.empty());
    }

    private static Page read(FetchBatch.Response... responses) {
        Queue<FetchBatch.Response> remaining = new ArrayDeque<>(List.of(responses));
        return SchemasReader.readPage(
                        () -> CompletableFuture.completedFuture(remaining.remove()),
                        OFFSET,
                        TopicId.ZERO)
                .join();
    }
}
