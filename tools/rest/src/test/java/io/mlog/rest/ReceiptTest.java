package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.TopicId;
import io.mlog.services.http.RequestUri;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiptTest {
    private static final Receipt FIRST =
            new Receipt(
                    new TopicId(-1, 2),
                    3,
                    Long.MAX_VALUE,
                    "http:" + "w".repeat(64) + ":0123456789abcdef");
    private static final Receipt SECOND = new Receipt(new TopicId(-1, 2), 0, 0, "http:w:1");

    @Test
    void aReceiptIsUrlSafeAndValidOnlyInItsGroup() {
        String text = FIRST.text("größe");

        assertThat(text).matches("[\\w-]+");
        assertThat(Receipt.parse(text, "größe")).contains(FIRST);
        assertThat(Receipt.parse(text, "other")).isEmpty();
    }

    @Test
    void aTruncatedOrChangedReceiptIsInvalid() {
        String text = FIRST.text("g");
        for (int i = 0; i < text.length() - 1; i++) {
            String changed =
                    text.substring(0, i)
                            + (text.charAt(i) == 'A' ? 'B' : 'A')
                            + text.substring(i + 1);

            assertThat(Receipt.parse(text.substring(0, i), "g")).isEmpty();
            assertThat(Receipt.parse(changed, "g")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s\n%s",
                "\uFEFF%s\r\n\r\n%s\r\n",
                "\"%s\"\n\"%s\"\n",
                "%s,%s",
                "[\"%s\",\"%s\"]",
                "\uFEFF{\"receipts\":[\"%s\",\"%s\"]}",
                "[{\"value\":{},\"receipt\":\"%s\"},{\"receipt\":\"%s\"}]"
            })
    void aBodyMayListReceiptsInAnyUsualForm(String form) {
        assertThat(posted("", form.formatted(FIRST.text("g"), SECOND.text("g"))))
                .containsExactly(FIRST, SECOND);
    }

    @Test
    void theReceiptsOfTheQueryComeFirst() {
        assertThat(posted("receipt=" + FIRST.text("g"), SECOND.text("g")))
                .containsExactly(FIRST, SECOND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "[1]", "{\"receipts\":[", "{\"receipt\":null}"})
    void aBodyWithoutAValidReceiptIsRejected(String body) {
        assertThatThrownBy(() -> posted("", body))
                .isInstanceOfSatisfying(
                        Problem.class, problem -> assertThat(problem.status()).isEqualTo(400));
    }

    @Test
    void theNumberOfReceiptsIsLimited() {
        assertThat(posted("", (FIRST.text("g") + "\n").repeat(1000))).hasSize(1000);
        assertThatThrownBy(() -> posted("", (SECOND.text("g") + "\n").repeat(1001)))
                .hasMessageContaining("at most 1000");
    }

    private static List<Receipt> posted(String query, String body) {
        return PostedReceipts.of(
                ByteBuffer.wrap(body.getBytes(UTF_8)),
                new Query(Route.ACCEPT, new RequestUri("?" + query)),
                "g");
    }
}
