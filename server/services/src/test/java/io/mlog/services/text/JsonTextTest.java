package io.mlog.services.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTextTest {
    private record View(
            TopicPartition partition,
            @Nullable String text,
            Optional<String> member,
            OptionalLong lag,
            double rate) {}

    @Test
    void aRecordIsAnObjectWhoseMissingValuesAreNull() {
        View view =
                new View(
                        new TopicPartition("t", 2),
                        null,
                        Optional.empty(),
                        OptionalLong.of(7),
                        0.5);

        assertThat(JsonText.of(view))
                .isEqualTo(
                        "{\"partition\":{\"topic\":\"t\",\"partition\":2},\"text\":null,\"member\":null,\"lag\":7,\"rate\":0.5}");
    }

    @Test
    void addressesIdsAndEnumsAreText() {
        TopicId id = new TopicId(1, 2);

        assertThat(
                        JsonText.of(
                                Map.of(
                                        "all",
                                        List.of(
                                                new HostPort("127.0.0.1", 1),
                                                id,
                                                ErrorCode.NOT_LEADER,
                                                true))))
                .isEqualTo("{\"all\":[\"127.0.0.1:1\",\"" + id + "\",\"NOT_LEADER\",true]}");
    }

    @Test
    void everyCharacterOfTheResultIsReported() {
        AtomicLong reported = new AtomicLong();

        String json =
                JsonText.of(
                        List.of("x".repeat(50_000), "\1\n".repeat(9_000), 7), reported::addAndGet);

        assertThat(reported).hasValue(json.length());
    }

    @Test
    void quotesAndControlCharactersAreEscaped() {
        assertThat(JsonText.of("\"\\\n\1é")).isEqualTo("\"\\\"\\\\\\n\\u0001é\"");
    }
}
