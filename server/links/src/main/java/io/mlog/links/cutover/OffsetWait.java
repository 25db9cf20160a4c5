package io.mlog.links.cutover;

import io.mlog.links.sync.FinalOffsets;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Decides how long a cutover waits for the offsets of groups. Owned by the job's thread. */
final class OffsetWait {
    /** With the operator's acceptance, only the groups that are almost copied are awaited. */
    private static final long ACCEPTED_WAIT_MS = 3_000;

    private final SwitchJob job;
    private final FinalOffsets offsets;
    private final LongSupplier nowMs;
    private final long beganMs;
    private List<String> accepted = List.of();
    private long lastLag;

    OffsetWait(SwitchJob job, FinalOffsets offsets, LongSupplier nowMs) {
        this.job = job;
        this.offsets = offsets;
        this.nowMs = nowMs;
        this.beganMs = nowMs.getAsLong();
    }

    /** Copies offsets, and returns what is still awaited. Throws if waiting cannot help. */
    Optional<String> obstacle() {
        FinalOffsets.Progress progress = offsets.advance();
        boolean accepts = job.acceptsMissingOffsets();
        if (!progress.missing().isEmpty() && !accepts) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION, withRemedy(progress.missing().getFirst()));
        }
        if (progress.lag() < lastLag) {
            job.progressed();
        }
        lastLag = progress.lag();
        accepted = Stream.concat(progress.missing().stream(), progress.awaited().stream()).toList();
        return progress.awaited().stream()
                .findFirst()
                .filter(_ -> !accepts || nowMs.getAsLong() - beganMs < ACCEPTED_WAIT_MS)
                .map(reason -> withRemedy("waiting, because " + reason));
    }

    /** Sentences about the groups that do not continue at the source's offsets. */
    List<String> notes() {
        return Stream.concat(
                        accepted.stream().map(reason -> "offsets are missing: " + reason),
                        offsets.notes(job.link().name()).stream())
                .toList();
    }

    static String withRemedy(String reason) {
        return reason + " (--accept-missing-offsets continues without these offsets)";
    }
}
