package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.services.memory.MemoryBudget;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BatchSizeReportTest {
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    1048588,                               96,   ''
                    104857600,                             2048, ''
                    104857600,                             96,   .*above 67108864 bytes.*more memory.*
                    104857600 --max-frame-bytes=104857600, 2048, ''
                    104857600 --max-frame-bytes=2000000,   2048, .*above 2000000 bytes.*raise max-frame-bytes.
                    2147483647,                            2048, .*above 352321536 bytes.*does not support.*
                    """)
    void theFindingNamesTheLowestLimit(String flags, long offHeapMib, String expected) {
        BrokerConfig config = BrokerConfig.ofFlags(("--max-message-bytes=" + flags).split(" "));
        MemoryBudget memory = new MemoryBudget(1 << 30, offHeapMib << 20, Runnable::run);

        assertThat(new BatchSizeReport(() -> config, memory.buffers()).sentence().orElse(""))
                .matches(expected);
    }
}
