package io.mlog.console;

import io.mlog.console.registry.Unavailable;
import io.mlog.model.MlogException;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordFilter;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The decoding of a record for a page. A part is empty if no schema or format applies.
 *
 * @param problem why no broker could be asked
 */
record Decoded(Optional<Part> key, Optional<Part> value, Optional<String> problem) {
    /** A key or value as JSON, or the problem; {@code cut} if the JSON was truncated here. */
    record Part(
            OptionalInt schemaId,
            Optional<String> json,
            boolean cut,
            Optional<String> problem,
            Optional<String> message,
            boolean reversible) {
        static Part of(DecodedRecord.Part part, int maxChars) {
            boolean cut = part.json().filter(json -> json.length() > maxChars).isPresent();
            return new Part(
                    part.schemaId(),
                    part.json().map(json -> json.substring(0, Math.min(json.length(), maxChars))),
                    cut,
                    part.problem(),
                    part.message(),
                    part.reversible() && !cut);
        }
    }

    static Decoded of(DecodedRecord record, int maxChars) {
        return new Decoded(
                record.key().map(part -> Part.of(part, maxChars)),
                record.value().map(part -> Part.of(part, maxChars)),
                Optional.empty());
    }

    /** Decodes a record. It does not fail, because the page can still show the bytes. */
    static Decoded ask(
            Visit visit, String topic, FetchedRecord record, RecordFilter formats, int maxChars) {
        if (visit.memory().isExclusive() && DecodedRecord.mayHaveSchema(record)) {
            return withoutSchemas(
                    record,
                    formats,
                    Optional.of("the record is too large to be decoded in the console"));
        }
        try {
            return of(
                    formats.decoded(
                            record,
                            parts ->
                                    visit.admin()
                                            .schemas()
                                            .decode(topic, List.of(parts))
                                            .getFirst()),
                    maxChars);
        } catch (MlogException e) {
            return withoutSchemas(
                    record,
                    formats,
                    Unavailable.isCauseOf(e) ? Optional.empty() : Optional.of(e.reason()));
        }
    }

    private static Decoded withoutSchemas(
            FetchedRecord record, RecordFilter formats, Optional<String> problem) {
        Decoded parts = of(formats.decoded(record, _ -> DecodedRecord.NONE), Integer.MAX_VALUE);
        return new Decoded(parts.key, parts.value, problem);
    }
}
