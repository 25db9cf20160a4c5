package io.mlog.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.ConsumedRecord;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FieldFormatTest {
    private static final ConsumedRecord RECORD =
            new ConsumedRecord(
                    new TopicPartition("t", 3),
                    42,
                    1000,
                    Bytes.utf8("k"),
                    Bytes.utf8("zwei Äpfel"),
                    List.of(new RecordHeader("a", Bytes.utf8("1")), new RecordHeader("b", null)));

    @Test
    void everyFieldAndEscapeIsReplacedAndTheRestStays() throws IOException {
        assertThat(printed("%t-%p@%o %T %k=%s|%v %h %K %S 100%% ü\\t\\\\\\x41\\n", RECORD))
                .isEqualTo("t-3@42 1000 k=zwei Äpfel|zwei Äpfel a=1,b 1 11 100% ü\t\\A\n");
        assertThat(printed("", RECORD)).isEmpty();
    }

    @Test
    void aMissingKeyOrValueIsEmptyAndHasTheLengthMinusOne() throws IOException {
        ConsumedRecord none =
                new ConsumedRecord(new TopicPartition("t", 0), 0, -1, null, null, List.of());
        assertThat(printed("[%k|%s|%h] %K %S", none)).isEqualTo("[||] -1 -1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%x", "%", "\\q", "\\", "\\x4", "\\xzz"})
    void whatIsNoFieldIsRefusedWithThoseThatThereAre(String format) {
        assertThatThrownBy(() -> FieldFormat.parse("%o " + format))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'" + format + "' is not a format field", "%k key");
    }

    private static String printed(String format, ConsumedRecord record) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        RecordPrinter printer = new RecordPrinter(out, FieldFormat.parse(format));
        printer.print(record, DecodedRecord.NONE);
        printer.flush();
        return out.toString(UTF_8);
    }
}
