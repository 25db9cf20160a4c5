package io.mlog.cli.terminal;

import io.mlog.services.text.Unit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of bytes, which can have a {@link Unit}. */
public final class ByteCount implements ITypeConverter<Long> {
    /** For the command line library. */
    public ByteCount() {}

    @Override
    public Long convert(String text) {
        return read(Unit.BYTES, text);
    }

    private static long read(Unit unit, String text) {
        try {
            return unit.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(
                    "'%s' is invalid: %s".formatted(text, e.getMessage()));
        }
    }

    /** Reads a rate, which can also end in {@code /s}. */
    public static final class PerSecond implements ITypeConverter<Long> {
        /** For the command line library. */
        public PerSecond() {}

        @Override
        public Long convert(String text) {
            return read(Unit.BYTES_PER_SECOND, text);
        }
    }
}
