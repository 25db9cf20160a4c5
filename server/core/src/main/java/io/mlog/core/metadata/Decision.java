package io.mlog.core.metadata;

import io.mlog.core.metadata.command.CommandResult.Outcome;
import io.mlog.core.metadata.command.CommandResult.Refused;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The result of a command against one image, before anything has changed. */
sealed interface Decision {
    /**
     * The command is accepted.
     *
     * @param records facts to replay, possibly none
     * @param outcome the answer to the submitter, made from the image after the replay
     */
    record Accepted(List<MetadataRecord> records, Function<MetadataImage, Outcome> outcome)
            implements Decision {}

    /** The command is refused. */
    record Rejected(Refused refusal) implements Decision {}

    /** The facts of an accepted command. Throws the rejection otherwise. */
    default List<MetadataRecord> orThrow() {
        return switch (this) {
            case Accepted accepted -> accepted.records();
            case Rejected rejected -> throw rejected.refusal().toException();
        };
    }

    /** Accepts without an answer beyond success. */
    static Decision accept(List<MetadataRecord> records) {
        return new Accepted(records, after -> new Outcome.Nothing());
    }

    /** Accepts and answers with the topic as it is after the command. */
    static Decision acceptTopic(String name, List<MetadataRecord> records) {
        return new Accepted(records, after -> new Outcome.Topic(after.topic(name).orElseThrow()));
    }

    /** The decision of {@code decider}; an {@link MlogException} becomes a refusal. */
    static Decision of(Supplier<Decision> decider) {
        try {
            return decider.get();
        } catch (MlogException refusal) {
            return new Rejected(new Refused(refusal.code(), refusal.reason()));
        }
    }
}
