package io.mlog.cli.records;

import io.mlog.model.Acks;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads what a record waits for: by its word, or by the number of the JSON RPC or of Kafka. */
final class AcksWord implements ITypeConverter<Acks> {
    @Override
    public Acks convert(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "none", "0" -> Acks.NONE;
            case "leader", "1" -> Acks.LEADER;
            case "all", "2", "-1" -> Acks.ALL;
            default ->
                    throw new TypeConversionException(
                            "'"
                                    + text
                                    + "' is not valid: use none (0), leader (1) or all (2 or -1)");
        };
    }
}
