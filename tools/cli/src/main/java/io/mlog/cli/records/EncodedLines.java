package io.mlog.cli.records;

import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.Printable;
import io.mlog.console.registry.ValueEncoder;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads lines whose keys or values are JSON, and has them encoded with a schema. The lines that
 * have already arrived share a request, and no line waits for a later one. Owned by one thread.
 */
final class EncodedLines {
    private final LineReader lines;
    private final RecordOptions options;
    private final Function<List<NewRecord>, ValueEncoder.Result> encoder;

    /** A record and the number of its line. */
    record Line(long number, RecordLine record) {}

    /** Why a line is not a valid record. */
    record Rejection(long number, String reason) {}

    /** Encoded lines, and the invalid line that follows them, if any. */
    record Batch(List<Line> lines, Optional<Rejection> rejection) {}

    EncodedLines(
            LineReader lines,
            RecordOptions options,
            Function<List<NewRecord>, ValueEncoder.Result> encoder) {
        this.lines = lines;
        this.options = options;
        this.encoder = encoder;
    }

    /** Blocks until there is a line; empty at the end of the input. */
    Optional<Batch> next() throws IOException {
        List<Line> batch = new ArrayList<>();
        do {
            Optional<Bytes> line = lines.next();
            if (line.isEmpty()) {
                return Optional.empty();
            }
            try {
                read(line.get()).ifPresent(record -> batch.add(new Line(lines.lines(), record)));
            } catch (RuntimeException e) {
                Rejection rejection = new Rejection(lines.lines(), Failure.describe(e));
                return Optional.of(encoded(batch, Optional.of(rejection)));
            }
        } while (batch.size() < EncodeValues.MAX_VALUES && lines.hasWholeLine());
        return Optional.of(encoded(batch, Optional.empty()));
    }

    private Optional<RecordLine> read(Bytes text) {
        return RecordOptions.isBlank(text) && !options.isTombstone(text)
                ? Optional.empty()
                : options.read(text);
    }

    private Batch encoded(List<Line> batch, Optional<Rejection> following) {
        if (batch.isEmpty()) {
            return new Batch(batch, following);
        }
        ValueEncoder.Result result;
        try {
            result = encoder.apply(batch.stream().map(line -> line.record().record()).toList());
        } catch (RuntimeException e) {
            result = new ValueEncoder.Result(List.of(), Optional.of(Failure.describe(e)));
        }
        List<Line> encoded = new ArrayList<>();
        for (NewRecord record : result.records()) {
            Line line = batch.get(encoded.size());
            encoded.add(new Line(line.number(), new RecordLine(line.record().partition(), record)));
        }
        return new Batch(
                encoded,
                result.problem()
                        .map(problem -> rejection(batch.get(encoded.size()), problem))
                        .or(() -> following));
    }

    private static Rejection rejection(Line line, String problem) {
        Bytes value = line.record().record().value();
        String text = value == null ? "" : value.utf8().strip();
        boolean continues = text.endsWith("{") || text.endsWith("[") || text.endsWith(",");
        return new Rejection(
                line.number(),
                Printable.line(problem)
                        + (continues
                                ? " (put each document on one line, for example with jq -c)"
                                : ""));
    }
}
