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
 * Applies committed commands: decides each against the current image, replays what was decided and
 * holds the next image. Deterministic: the same commands at the same indexes give the same image on
 * every node. Owned by the apply thread; any thread may use the images it hands out.
 *
 * <p>Does not know the log it is fed from. Uses neither clock nor randomness: times and random bits
 * travel in commands.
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

    /** The number of records that its commands have led to: a measure of their work. */
    public long replayedRecords() {
        return replayedRecords;
    }

    /**
     * Applies the command committed at {@code index}.
     *
     * @throws IllegalStateException when {@code index} does not rise, or this node's image is not
     *     the leader's: the node must stop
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

    /** As the other {@code preview}, and with the check that a controller runs first. */
    public static CommandResult preview(
            MetadataImage image, MetadataCommand command, CommandAdmission admission) {
        Step step = step(image, image.appliedIndex() + 1, command);
        Optional<CommandResult.Refused> rejection =
                admission.rejection(command, image, step.image());
        return rejection.isPresent() ? rejection.get() : step.result();
    }

    /**
     * The image hash that the leader is to send to the other nodes: set after every {@link
     * ImageHashes#INTERVAL} commands, until it is taken. Apply thread.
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
            case Rejected(var refusal) -> new Step(image.stepped(index), List.of(), refusal);
        };
    }

    /**
     * One application of a command.
     *
     * @param image afterwards
     * @param records that were replayed
     */
    public record Step(MetadataImage image, List<MetadataRecord> records, CommandResult result) {
        public Step {
            records = List.copyOf(records);
        }
    }
}
