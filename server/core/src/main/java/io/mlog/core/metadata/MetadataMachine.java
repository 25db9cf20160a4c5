package io.mlog.core.metadata;

import io.mlog.core.metadata.Decision.Accepted;
import io.mlog.core.metadata.Decision.Rejected;
import io.mlog.core.metadata.codec.ImageHashes;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.CommandResult.Done;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.CompareImage;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataRecord;
import java.util.List;
import java.util.Optional;

/**
 * The metadata state machine. It decides each committed command against the current image, replays
 * the resulting records and keeps the new image. It is deterministic: the same commands at the same
 * indexes give the same image on every node. Owned by the apply thread; any thread may use the
 * images that it returns.
 *
 * <p>The machine does not depend on the log that supplies the commands. It uses neither a clock nor
 * a random source: timestamps and random values are part of the commands.
 */
public final class MetadataMachine {
    private MetadataImage image;
    private long replayedRecords;
    private final ImageHashes checkpoints = new ImageHashes();

    /** Continues from {@code image}: {@link MetadataImage#EMPTY} or a snapshot. */
    public MetadataMachine(MetadataImage image) {
        this.image = image;
    }

    /** The metadata after the last command. */
    public MetadataImage image() {
        return image;
    }

    /** The number of records that the applied commands have produced, as a measure of work. */
    public long replayedRecords() {
        return replayedRecords;
    }

    /**
     * Applies the command committed at {@code index}.
     *
     * @throws IllegalStateException if {@code index} does not increase, or this node's image
     *     differs from the controller's; the node must then stop
     */
    public CommandResult apply(long index, MetadataCommand command) {
        if (index <= image.appliedIndex()) {
            throw new IllegalStateException(
                    "command index " + index + " follows " + image.appliedIndex());
        }
        if (command instanceof CompareImage compare) {
            checkpoints.compare(compare);
        }
        Step step = step(image, index, command);
        image = step.image();
        replayedRecords += step.records().size();
        checkpoints.passed(image);
        return step.result();
    }

    /** The result {@code command} would have against {@code image}; changes nothing. Any thread. */
    public static CommandResult preview(MetadataImage image, MetadataCommand command) {
        return step(image, image.appliedIndex() + 1, command).result();
    }

    /** Like the other {@code preview}, but includes the admission check of the controller. */
    public static CommandResult preview(
            MetadataImage image, MetadataCommand command, CommandAdmission admission) {
        Step step = step(image, image.appliedIndex() + 1, command);
        Optional<CommandResult.Refused> rejection =
                admission.rejection(command, image, step.image());
        return rejection.isPresent() ? rejection.get() : step.result();
    }

    /**
     * Takes the image hash that the controller must send to the other nodes. A hash becomes due
     * after every {@link ImageHashes#INTERVAL} commands, and stays due until it is taken. Call it
     * only on the apply thread.
     */
    public Optional<CompareImage> takeDueComparison() {
        return checkpoints.takeDue();
    }

    /**
     * The effect of {@code command}, committed at {@code index}, on {@code image}; changes nothing.
     * Any thread.
     */
    public static Step step(MetadataImage image, long index, MetadataCommand command) {
        return switch (CommandDispatcher.decide(image, command)) {
            case Accepted(var records, var outcome) -> {
                MetadataImage next = ImageReplay.replay(image, records).stepped(index);
                yield new Step(next, records, new Done(index, outcome.apply(next)));
            }
            case Rejected(var rejection) -> new Step(image.stepped(index), List.of(), rejection);
        };
    }

    /**
     * The effect of one command.
     *
     * @param image the image after the command
     * @param records the records that were replayed
     */
    public record Step(MetadataImage image, List<MetadataRecord> records, CommandResult result) {
        public Step {
            records = List.copyOf(records);
        }
    }
}
