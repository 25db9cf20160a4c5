package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.services.http.RequestUri;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadOptionsTest {
    private static final Instant NOW = Instant.parse("2026-11-24T10:00:00Z");

    @ParameterizedTest
    @CsvSource({
        "from=-15m, 2026-11-24T09:45:00Z",
        "from=-1d, 2026-11-23T10:00:00Z",
        "from=-1D2h3s, 2026-11-23T07:59:57Z",
        "from=-99999d, 1970-01-01T00:00:00Z",
        "from=2026-11-01, 2026-11-01T00:00:00Z",
        "from=2026-11-01t08:00, 2026-11-01T08:00:00Z",
        "from=2026-11-01T08:00:00+02:00, 2026-11-01T06:00:00Z",
        "since=-1h, 2026-11-24T09:00:00Z"
    })
    void readingStartsAtATime(String query, Instant time) {
        assertThat(options(query).from()).isEqualTo(new ReadOptions.From.Time(time.toEpochMilli()));
    }

    @ParameterizedTest
    @CsvSource({"wait=5, 5000", "wait=500ms, 500", "wait=30S, 30000", "wait=1m, 60000"})
    void aWaitIsInSecondsUnlessItHasAUnit(String query, long ms) {
        assertThat(options(query).maxWait()).hasMillis(ms);
    }

    @ParameterizedTest
    @CsvSource({
        "from=1.7, Mlog-Next",
        "from=99999999999999999999, whole number",
        "from=-, Mlog-Next",
        "from=-0, -10000 to -1",
        "limit=0, 1 to 10000",
        "wait=61s, at most 60 seconds",
        "decode=perhaps, true or false",
        "key-hex=0, hexadecimal",
        "where=total, invalid filter at character 6",
        "contains=, between 1 and 4096",
        "before=yesterday, -15m",
        "since=-1h&before=-2h, swap"
    })
    void anInvalidValueIsExplained(String query, String detail) {
        assertThatThrownBy(() -> options(query))
                .isInstanceOf(Problem.class)
                .hasMessageContaining(detail);
    }

    private static ReadOptions options(String query) {
        return ReadOptions.of(
                new Query(Route.CONSUME, new RequestUri("/v1/topics/orders/records?" + query)),
                Optional.empty(),
                NOW);
    }
}
