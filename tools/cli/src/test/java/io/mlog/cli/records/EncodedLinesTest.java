package io.mlog.cli.records;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.console.registry.ValueEncoder;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class EncodedLinesTest {
    private final List<Integer> requestSizes = new ArrayList<>();

    @Test
    void linesThatHaveArrivedShareRequests() throws IOException {
        EncodedLines lines = lines(input("1\n".repeat(2500)));

        while (lines.next().isPresent()) {}

        assertThat(requestSizes).containsExactly(1000, 1000, 500);
    }

    @Test
    void aLineDoesNotWaitForTheNext() throws IOException {
        ByteArrayInputStream later = input("3\n");
        EncodedLines lines = lines(new SequenceInputStream(input("1\n2"), later));

        assertThat(records(lines.next().orElseThrow())).containsExactly(NewRecord.of("1"));
        assertThat(later.available()).isEqualTo(2);
        assertThat(records(lines.next().orElseThrow())).containsExactly(NewRecord.of("23"));
    }

    @Test
    void aByteOrderMarkAndBlankLinesAreSkippedButLinesKeepTheirNumbers() throws IOException {
        EncodedLines.Batch batch =
                lines(input("\uFEFFa:1\r\n \r\nb:2\r\nc:{\r\nd:4\r\n"), "-K:").next().orElseThrow();

        assertThat(records(batch)).containsExactly(NewRecord.of("a", "1"), NewRecord.of("b", "2"));
        assertThat(batch.lines()).extracting(EncodedLines.Line::number).containsExactly(1L, 3L);
        assertThat(batch.rejection().orElseThrow().number()).isEqualTo(4);
        assertThat(batch.rejection().orElseThrow().reason()).contains("not JSON", "on one line");
    }

    @Test
    void theFirstInvalidLineIsReportedWhicheverCheckFindsIt() throws IOException {
        assertThat(lines(input("a:1\nb\nc:{\n"), "-K:").next().orElseThrow().rejection())
                .contains(new EncodedLines.Rejection(2, "the key separator ':' is missing"));
        assertThat(lines(input("a:{\nb\n"), "-K:").next().orElseThrow().rejection())
                .map(EncodedLines.Rejection::number)
                .contains(1L);
    }

    @Test
    void anEmptyLineIsATombstoneIfThatWasAskedFor() throws IOException {
        assertThat(records(lines(input("\n"), "-ka", "-Z").next().orElseThrow()))
                .containsExactly(new NewRecord(Bytes.utf8("a"), null, List.of()));
    }

    @Test
    void markedUtf16IsConverted() throws IOException {
        EncodedLines lines = lines(new ByteArrayInputStream("\uFEFF{}\r\n".getBytes(UTF_16LE)));

        assertThat(records(lines.next().orElseThrow())).containsExactly(NewRecord.of("{}"));
    }

    private EncodedLines lines(InputStream in, String... arguments) throws IOException {
        RecordOptions options = CommandLine.populateCommand(new RecordOptions(), arguments);
        return new EncodedLines(
                new EncodingOptions().open(in, true, _ -> {}), options, this::encode);
    }

    /** Accepts every value but an opening brace, and changes nothing. */
    private ValueEncoder.Result encode(List<NewRecord> records) {
        requestSizes.add(records.size());
        List<NewRecord> valid =
                records.stream()
                        .takeWhile(each -> !Objects.equals(each.value(), Bytes.utf8("{")))
                        .toList();
        return new ValueEncoder.Result(
                valid, valid.size() < records.size() ? Optional.of("not JSON") : Optional.empty());
    }

    private static List<NewRecord> records(EncodedLines.Batch batch) {
        return batch.lines().stream().map(line -> line.record().record()).toList();
    }

    private static ByteArrayInputStream input(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }
}
