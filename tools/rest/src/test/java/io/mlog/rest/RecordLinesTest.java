package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.RecordLine;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordLinesTest {
    private static final List<String> PIECES =
            List.of(
                    "a",
                    "\"",
                    "\\",
                    "\n",
                    "\r",
                    "\0",
                    "\u001b",
                    "é",
                    "\uD83D\uDE00",
                    "\n\ndata: x");

    private final Random random = new Random(34);

    @Test
    void everyRecordIsOneLineThatReadsBackExactly() {
        for (int run = 0; run < 300; run++) {
            List<RecordHeader> headers =
                    random.ints(random.nextInt(3))
                            .mapToObj(_ -> new RecordHeader(text(3), bytes()))
                            .toList();
            FetchedRecord record = new FetchedRecord(run, run, bytes(), bytes(), headers);

            Bytes line = lineOf(record);

            assertThat(line.utf8()).hasLineCount(1);
            assertThat(RecordLine.read(line))
                    .contains(
                            new RecordLine(
                                    OptionalInt.of(7),
                                    new NewRecord(
                                            record.key(),
                                            record.value(),
                                            headers,
                                            OptionalLong.of(run))));
        }
    }

    @Test
    void aLargeValueOfControlCharactersIsNotEscaped() {
        FetchedRecord zeros = new FetchedRecord(0, 0, null, Bytes.of(new byte[300_000]), List.of());

        assertThat(lineOf(zeros).utf8()).contains("valueBase64").hasSizeLessThan(401_000);
    }

    private static Bytes lineOf(FetchedRecord record) {
        RecordLines out = new RecordLines(false, 1, 1);
        out.add(
                7,
                record,
                DecodedRecord.NONE,
                new Cursor(new TopicId(1, 2), OptionalInt.empty(), 1));
        return Bytes.of(out.bytes().array(), 0, out.sizeBytes());
    }

    private @Nullable Bytes bytes() {
        byte[] binary = new byte[random.nextInt(6)];
        random.nextBytes(binary);
        return switch (random.nextInt(5)) {
            case 0 -> null;
            case 1 -> Bytes.of(binary);
            case 2 -> Bytes.utf8(text(3000));
            default -> Bytes.utf8(text(random.nextInt(5)));
        };
    }

    private String text(int pieces) {
        return String.join(
                "", random.ints(pieces, 0, PIECES.size()).mapToObj(PIECES::get).toList());
    }
}
