package io.mlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Filter expressions, and the fields and formats that they read. */
class FilterExpressionTest {
    private static final FetchedRecord ORDER =
            record(
                    """
                    {"id": 9007199254740993, "total": 12.50, "count": "9", "paid": true, "error": null,
                     "at": "2026-03-01T10:00:00Z", "ship": {"city": "Zürich"}, "full name": "O'Neil \\"Al\\"",
                     "items": [{"sku": "a"}, {"sku": "b"}], "tags": [1,5], "none": [], "key": "", "state": "OR"}
                    """);

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    total = 12.5 and total>9 and total<=1.25e1 and total>-1 ; true
                    total = "12.5" or total < 12.5 or total > 12.5          ; false
                    id > 9007199254740992 and id >= 9007199254740993        ; true
                    count < 10 and count > '10'                             ; true
                    state > 1 or state < 1 or missing < 1 or error < z      ; false
                    at >= 2026-03-01 and at < 2026-03-01T11:00              ; true
                    count = 9 or count = 1 and paid = false                 ; true
                    (count = 9 or count = 1) and paid = false               ; false
                    not count = 9 and paid = false                          ; false
                    NOT (count<>9) AND paid == True&&!(id=1||id=2)          ; true
                    state = OR or state = WA                                ; true
                    ship.city = “Zürich” and $.ship.city contains RICH      ; true
                    ship.city = zürich or ship not contains city            ; false
                    'full name' = "O'Neil \\"Al\\""                         ; true
                    items.sku = b and items[0].sku = a and tags[*] > 4      ; true
                    items[0].sku = b or items.sku != a or tags[2] exists    ; false
                    error = null and missing = null and missing != 1        ; true
                    error = "null" or none = null or missing != null        ; false
                    error exists and none exists and missing not exists     ; true
                    key.tenant = 7 and value.key = "" and value contains sku; true
                    header.retry.count > 2 and header.empty exists          ; true
                    header.other exists or header.empty != null             ; false
                    """)
    void anExpressionMatches(String where, boolean expected) {
        assertThat(matches(where, ORDER)).isEqualTo(expected);
    }

    @Test
    void valuesNeedNotBeJsonObjects() {
        assertThat(
                        matches(
                                "value = null and a != 1",
                                new FetchedRecord(0, 0, null, null, List.of())))
                .isTrue();
        assertThat(matches("value > 20", record("21.5\r\n"))).isTrue();
        assertThat(matches("value = ann", record("\"ann\""))).isTrue();
        assertThat(matches("value contains bob", record("\"ann\",\"bob\""))).isTrue();
        assertThat(matches("[1].a = x", record("\uFEFF[1,{\"a\":\"x\"}]"))).isTrue();
        assertThat(matches("a > 1", record("{\"a\":[1e99999999999," + "9".repeat(100_000) + "]}")))
                .isFalse();
        assertThat(matches("a = 1", record("{\"a\":" + "[".repeat(100_000)))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    city = New York ; 12: expected 'and' or 'or' (quote text
                    total >         ; 8: expected a value, but found the end
                    total => 1      ; 7: expected =, !=
                    city =~ L.*     ; 6: expected =, !=
                    not paid        ; 9: expected =, !=
                    (a = 1          ; 7: expected 'and', 'or' or ')'
                    a = "b          ; 5: the quote is not closed
                    a contains ''   ; 12: expected the text to find
                    a > null        ; 5: expected a number or text
                    """)
    void aMistakeIsReportedWithItsPosition(String where, String message) {
        assertThatThrownBy(() -> filter(where, DataFormat.AUTO))
                .hasMessageContaining("invalid filter at character " + message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "> 1,000",
                ">= 1,000.50",
                "< 1.000,50",
                "<= 1.000.000",
                "> 1_000",
                "> 1'000",
                "> 1,00,000",
                "> 12,5",
                "> 1, 000",
                "> -1,000",
                "> $100",
                "> 100€",
                "> 10k",
                "> 5%",
                "> 200ms",
                "> 0x1F",
                "> −5",
                "> １０",
                "> 1e99999",
                "= 1,000",
                "!= 12,5",
                "not = 1_000"
            })
    void aMalformedNumberIsNotComparedAsText(String condition) {
        assertThatThrownBy(() -> filter("total " + condition, DataFormat.AUTO))
                .hasMessageContainingAll("is not a valid number", "quote it to compare text");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    value = "1,000" and value > "1,0" and value contains 1,0 ; 1,000
                    value > 1.2.3 and value < 1.2.100.7 or value = 1.2.4     ; 1.2.4
                    value = 192.168.100.200                                  ; 192.168.100.200
                    value = 12ab and value != 1_2 and value > 0f3c9a1e-77    ; 12ab
                    value > 09:30 and value < 2026-03                        ; 10:15
                    not value < 2026-03-01 and not value >= 1970-01-01       ; 1980000000000
                    """)
    void textThatBeginsWithADigitIsComparedOnlyWithText(String where, String value) {
        assertThat(matches(where, record(value))).isTrue();
    }

    @Test
    void anExpressionIsBounded() {
        assertThat(
                        matches(
                                "a=1 or ".repeat(31) + "(".repeat(32) + "count=9" + ")".repeat(32),
                                ORDER))
                .isTrue();
        assertThatThrownBy(() -> matches("a=1 or ".repeat(32) + "a=1", ORDER))
                .hasMessageContaining("32 conditions");
        assertThatThrownBy(() -> matches("(!".repeat(2000), ORDER))
                .hasMessageContaining("32 levels");
        assertThatThrownBy(() -> matches("a".repeat(4097), ORDER)).hasMessageContaining("4096");
    }

    @Test
    void randomTextIsRejectedOrHasAnOpposite() {
        List<String> pieces =
                List.of("a|.|[|[0]|tags|key|header|=|=|>|!| or |(|)|\"|\\|1|\u00a0|&".split("\\|"));
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            String where =
                    random.ints(1 + i % 6, 0, pieces.size())
                            .mapToObj(pieces::get)
                            .collect(Collectors.joining());
            try {
                assertThat(matches(where, ORDER))
                        .as(where)
                        .isNotEqualTo(matches("not (" + where + ")", ORDER));
            } catch (MlogException e) {
                assertThat(e).hasMessageContaining("invalid filter");
            }
        }
    }

    @Test
    void aColumnShowsTheBeginningOfEachValueOnce() {
        assertThat(
                        List.of(
                                "id",
                                "total",
                                "ship",
                                "items.sku",
                                "tags",
                                "error",
                                "value.key",
                                "missing"))
                .map(name -> RecordField.named(name).preview(ORDER))
                .containsExactly(
                        "9007199254740993",
                        "12.50",
                        "{\"city\": \"Zürich\"}",
                        "a, b",
                        "[1,5]",
                        "null",
                        "\"\"",
                        "");

        RecordField field = RecordField.named("a");
        String deep = "[".repeat(50) + "]".repeat(50);
        assertThat(field.preview(record("[{\"a\":1},{\"a\":" + deep + "}]")))
                .isEqualTo("1, " + deep);
        assertThat(field.preview(record("{\"a\":\"x" + "😀".repeat(999) + "\"}")))
                .isEqualTo("x" + "😀".repeat(99) + "…");
    }

    @ParameterizedTest
    @CsvSource({
        "INTEGER, 0020000000000001, value = 9007199254740993",
        "INTEGER, fffe, value = -2",
        "INTEGER, 616263, value = abc",
        "FLOAT, 3dcccccd, value = 0.1",
        "FLOAT, 7ff8000000000000, value = NaN",
        "UUID, 000102030405060708090a0b0c0d0e0f, value = 00010203-0405-0607-0809-0a0b0c0d0e0f",
        "RAW, 000000000161, value contains a"
    })
    void aFormatReplacesTheSchemaIfTheLengthFits(DataFormat format, String hex, String where) {
        RecordFilter filter = filter(where, format);
        FetchedRecord stored =
                new FetchedRecord(0, 0, null, Bytes.of(HexFormat.of().parseHex(hex)), List.of());

        DecodedRecord decoded =
                filter.decoded(
                        stored,
                        record -> {
                            throw new AssertionError("looked up a schema");
                        });

        assertThat(filter.matcher()).accepts(filter.compared(stored, decoded));
    }

    private static boolean matches(String where, FetchedRecord record) {
        return filter(where, DataFormat.AUTO).matcher().test(record);
    }

    private static RecordFilter filter(String where, DataFormat valueFormat) {
        return new RecordFilter(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                true,
                Optional.of(where),
                DataFormat.AUTO,
                valueFormat);
    }

    /** The value lies inside a larger array, as it does in a batch. */
    private static FetchedRecord record(String value) {
        byte[] batch = Bytes.utf8("..." + value + "\"}").toByteArray();
        return new FetchedRecord(
                0,
                0,
                Bytes.utf8("{\"tenant\":7}"),
                Bytes.of(batch, 3, batch.length - 5),
                List.of(
                        new RecordHeader("retry.count", Bytes.utf8("10")),
                        new RecordHeader("empty", null)));
    }
}
