package io.mlog.cli.records;

import io.mlog.cli.terminal.Printable;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DecodedRecord;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reports why records are not decoded, once for each cause. Owned by one thread. */
final class DecodeNotices {
    static final int MAX_CAUSES = 20;

    /** Reasons that differ only in a position, a length or an unknown ID have the same cause. */
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]+");

    private final PrintWriter err;
    private final Set<String> causes = new HashSet<>();

    DecodeNotices(PrintWriter err) {
        this.err = err;
    }

    /** Reports the problems of a record that are new. */
    void check(TopicPartition partition, long offset, DecodedRecord decoded) {
        check("key", partition, offset, decoded.key());
        check("value", partition, offset, decoded.value());
    }

    private void check(
            String name, TopicPartition partition, long offset, Optional<DecodedRecord.Part> part) {
        Optional<String> problem = part.flatMap(DecodedRecord.Part::problem);
        if (problem.isEmpty() || causes.size() > MAX_CAUSES) {
            return;
        }
        String cause = NUMBER.matcher(problem.get()).replaceAll("");
        if (causes.add(name + part.orElseThrow().schemaId() + cause)) {
            err.println(
                    causes.size() > MAX_CAUSES
                            ? "further reasons why records are not decoded are omitted"
                            : "the %s at offset %d of %s is not decoded: %s"
                                    .formatted(
                                            name,
                                            offset,
                                            partition,
                                            Printable.line(problem.get())));
            err.flush();
        }
    }
}
