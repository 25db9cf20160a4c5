package io.mlog.services.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnitTest {
    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7d, 604800000",
        "retention.ms, ' 7 Days ', 604800000",
        "retention-ms, 2w, 1209600000",
        "segment.ms, 1.5h, 5400000",
        "segment.ms, 1h30m, 5400000",
        "segment.ms, 2 h 5 min, 7500000",
        "retention.ms, 9223372036854775807ms, 9223372036854775807",
        "offsets-retention-minutes, 7d, 10080",
        "segment.bytes, 1GiB, 1073741824",
        "segment.bytes, 512Mi, 536870912",
        "segment.bytes, 1gb, 1000000000",
        "retention.bytes, 1.1KiB, 1127",
        "producer_byte_rate, 5MB/s, 5000000",
        "compaction-bytes-per-second, 0.0001KB, 1"
    })
    void anAmountIsConvertedToTheUnitOfItsName(String name, String typed, String stored) {
        assertThat(Unit.plain(name, typed)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, -1",
        "retention.ms, ''",
        "retention.ms, 1.5",
        "flush.messages, 1k",
        "errors.deadletterqueue.topic.name, 7d"
    })
    void otherValuesAreLeftForTheBroker(String name, String typed) {
        assertThat(Unit.plain(name, typed)).isEqualTo(typed);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 1M, minutes or months",
        "retention.ms, 1mo, such as 7d",
        "retention.ms, 1m15d, such as 7d",
        "retention.ms, '1,5h', such as 7d",
        "retention.ms, 1GB, such as 7d",
        "retention.ms, -1ms, negative",
        "retention.ms, 0.5ms, whole number of milliseconds",
        "retention.ms, 213503982335d, too large",
        "offsets-retention-minutes, 90s, whole number of minutes",
        "retention.bytes, 30m, MiB",
        "retention.bytes, 7d, MiB",
        "retention.bytes, 1MB/s, MiB",
        "retention.bytes, 1.5B, whole number of bytes",
        "retention.bytes, 16384PiB, too large",
        "producer_byte_rate, 100Mb, MiB"
    })
    void anAmbiguousOrInexactAmountIsRejected(String name, String typed, String reason) {
        assertThatThrownBy(() -> Unit.plain(name, typed))
                .hasMessageContainingAll(name, "'" + typed + "'", reason);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 604800000, 7d",
        "retention.ms, 5400000, 90m",
        "retention.ms, 1500, 1500ms",
        "retention.ms, -1, -1",
        "flush.ms, 0, 0",
        "flush.ms, 9223372036854775807, 9223372036854775807",
        "offsets-retention-minutes, 10080, 7d",
        "segment.bytes, 1073741824, 1GiB",
        "retention.bytes, 5000000000, 5GB",
        "max.message.bytes, 1048588, 1048588",
        "producer_byte_rate, 2048, 2KiB",
        "min.insync.replicas, 1000, 1000"
    })
    void aConfigIsPrintedInItsLargestExactUnitAndReadBack(String name, String plain, String exact) {
        assertThat(Unit.exact(name, plain)).isEqualTo(exact);
        assertThat(Unit.plain(name, exact)).isEqualTo(plain);
    }
}
