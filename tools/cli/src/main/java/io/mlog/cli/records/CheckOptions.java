package io.mlog.cli.records;

import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that make the append of a record conditional, or deduplicate it. */
final class CheckOptions {
    @Option(
            names = "--if-offset",
            paramLabel = "N",
            description =
                    "Write the record only if the last record of its key has this offset. The"
                            + " input must be one record.")
    private Optional<Long> ifOffset = Optional.empty();

    @Option(
            names = "--if-absent",
            description = "Write a record only if its key has no record, or was deleted.")
    private boolean ifAbsent;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description =
                    "Store the record once within the topic's deduplication window, however often"
                            + " the command runs. The input must be one record.")
    private Optional<String> id = Optional.empty();

    /** What is wrong with the options together; empty when nothing is. */
    Optional<String> fault(RecordOptions records) {
        if (ifOffset.isPresent() && ifAbsent) {
            return Optional.of("--if-offset and --if-absent cannot be combined");
        }
        if ((takesOneRecord() || ifAbsent) && !records.hasKeys()) {
            return Optional.of(
                    "--if-offset, --if-absent and --id need a key: add --key or --key-separator");
        }
        try {
            var _ = applyTo(NewRecord.of(Bytes.EMPTY));
            return Optional.empty();
        } catch (MlogException e) {
            return Optional.of(e.reason());
        }
    }

    /** Whether the options describe a single record, so that a second line is a mistake. */
    boolean takesOneRecord() {
        return ifOffset.isPresent() || id.isPresent();
    }

    NewRecord applyTo(NewRecord record) {
        NewRecord checked = ifAbsent ? record.ifAbsent() : record;
        if (ifOffset.isPresent()) {
            checked = checked.ifOffset(ifOffset.get());
        }
        return id.isPresent() ? checked.withId(id.get()) : checked;
    }
}
