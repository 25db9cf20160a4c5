package io.mlog.console.registry;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.DecodedRecord;
import io.mlog.services.text.ReleasedErrors;
import java.util.Optional;

/** Recognizes the errors of a broker that has no schema registry. */
public final class Unavailable {

    private Unavailable() {}

    /**
     * Whether the broker's registry is turned off. No other error of a registry or decoding request
     * has this code.
     */
    public static boolean isCauseOf(MlogException error) {
        return error.code() == ErrorCode.POLICY_VIOLATION;
    }

    /** Throws if a broker has not decoded a record because its registry is off. */
    public static void check(DecodedRecord record) {
        Optional<String> off =
                record.value()
                        .filter(part -> part.schemaId().isEmpty())
                        .flatMap(DecodedRecord.Part::problem)
                        .filter(ReleasedErrors::isRegistryOff);
        if (off.isPresent()) {
            throw new MlogException(ErrorCode.POLICY_VIOLATION, off.get());
        }
    }
}
