package io.mlog.cli.schema;

import io.mlog.console.registry.NumberOrLatest;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a version or a schema ID. */
public final class NumberOrLatestWord implements ITypeConverter<NumberOrLatest> {
    /** For picocli. */
    public NumberOrLatestWord() {}

    @Override
    public NumberOrLatest convert(String text) {
        try {
            return NumberOrLatest.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
