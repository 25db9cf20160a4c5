package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The conditions and IDs of HTTP requests, against one key that is checked as by a broker. */
final class CheckedWriteTest {
    private final Map<String, Long> ids = new HashMap<>();
    private OptionalLong current = OptionalLong.empty();
    private int lookups;

    /** How many lookups are followed by the write of another client. */
    private int races;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # If-Match  | If-None-Match | offset | stored | lookups
                    "17"        |               | 17     | true   | 0
                    "17"        |               | 18     | false  | 0
                    "17"        |               |        | false  | 0
                                | *             |        | true   | 0
                                | *             | 17     | false  | 0
                    *           |               | 17     | true   | 1
                    *           |               |        | false  | 1
                    "3", ,"17"  |               | 17     | true   | 1
                    "3","4"     |               | 17     | false  | 1
                    W/"17"      |               | 17     | false  | 1
                    "017"       |               | 17     | false  | 1
                    "a,b"       |               | 17     | false  | 1
                                | "17"          | 17     | false  | 1
                                | W/"17"        | 17     | false  | 1
                                | "3", "4"      | 17     | true   | 1
                                | "17"          |        | true   | 1
                    "17"        | *             | 17     | false  | 1
                    "17"        | "3"           | 17     | true   | 1
                    """)
    void aRecordIsStoredOnlyIfTheConditionsAreMet(
            @Nullable String ifMatch,
            @Nullable String ifNoneMatch,
            @Nullable Long offset,
            boolean stored,
            int expectedLookups) {
        Map<String, String> headers = new HashMap<>();
        Optional.ofNullable(ifMatch).ifPresent(tags -> headers.put("if-match", tags));
        Optional.ofNullable(ifNoneMatch).ifPresent(tags -> headers.put("if-none-match", tags));
        OptionalLong before = offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
        current = before;

        if (stored) {
            assertThat(write(headers)).isEqualTo(before.orElse(-1) + 1);
        } else {
            assertFails(headers, 412);
            assertThat(current).isEqualTo(before);
        }
        assertThat(lookups).isEqualTo(expectedLookups);
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "", ",", "\"17", "\"1\" \"2\"", "*, \"1\"", "w/\"1\"", "\"a b\""})
    void aMalformedConditionIsRejectedInsteadOfIgnored(String tags) {
        assertFails(Map.of("if-match", tags), 400);
        assertFails(Map.of("if-none-match", tags), 400);
    }

    @Test
    void aConditionIsEvaluatedAgainIfTheKeyChangesAfterTheLookup() {
        current = OptionalLong.of(5);
        races = 1;
        assertFails(Map.of("if-none-match", "\"6\""), 412);

        races = 3;
        assertThat(write(Map.of("if-match", "*"))).isEqualTo(10);

        races = 1000;
        assertFails(Map.of("if-match", "*"), 503);
    }

    @Test
    void aRepeatedRequestGetsItsOffsetAlthoughItsConditionIsNoLongerMet() {
        current = OptionalLong.of(5);
        Map<String, String> headers = Map.of("if-match", "\"4\", \"5\"", "idempotency-key", "p");
        assertThat(write(headers)).isEqualTo(6);
        assertThat(write(headers)).isEqualTo(6);
    }

    @Test
    void anIdIsTheSameWithAndWithoutQuotes() {
        assertThat(write(Map.of("idempotency-key", "\"p\\\"1\""))).isZero();
        assertThat(write(Map.of("x-idempotency-key", "p\"1"))).isZero();
        assertThat(ids).containsOnlyKeys("p\"1");
    }

    @Test
    void anAmbiguousIdIsRejected() {
        assertFails(Map.of("idempotency-key", "\"a\", \"b\""), 400);
        assertFails(Map.of("idempotency-key", "a", "x-idempotency-key", "b"), 400);
        assertFails(Map.of("idempotency-key", "\u00ff"), 400);
        assertFails(Map.of("idempotency-key", "\"\""), 400);
        assertFails(Map.of("idempotency-key", "x".repeat(257)), 400);
    }

    private void assertFails(Map<String, String> headers, int status) {
        assertThatThrownBy(() -> write(headers))
                .satisfies(failure -> assertThat(Problem.of(failure).status()).isEqualTo(status));
    }

    private long write(Map<String, String> headers) {
        return CheckedWrite.of(headers).run(NewRecord.of("k", "v"), this::append, _ -> lookUp());
    }

    private OptionalLong lookUp() {
        lookups++;
        OptionalLong found = current;
        if (races-- > 0) {
            current = OptionalLong.of(current.orElse(-1) + 1);
        }
        return found;
    }

    private long append(NewRecord record) {
        Optional<String> id = header(record, AppendHeaders.ID);
        Optional<Long> original = id.map(ids::get);
        if (original.isPresent()) {
            return original.get();
        }
        String state = current.isPresent() ? "" + current.getAsLong() : AppendHeaders.ABSENT;
        if (!header(record, AppendHeaders.IF_OFFSET).orElse(state).equals(state)) {
            throw new Problem(412, ErrorCode.CONDITION_FAILED, "the key has changed");
        }
        long offset = current.orElse(-1) + 1;
        current = OptionalLong.of(offset);
        id.ifPresent(given -> ids.put(given, offset));
        return offset;
    }

    private static Optional<String> header(NewRecord record, String name) {
        return record.headers().stream()
                .filter(header -> header.key().equals(name))
                .findFirst()
                .map(RecordHeader::value)
                .map(Bytes::utf8);
    }
}
