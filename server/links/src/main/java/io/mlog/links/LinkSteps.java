package io.mlog.links;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Changes the metadata of links from a thread that may block. */
public final class LinkSteps {
    private LinkSteps() {}

    /**
     * Applies all steps or none, and throws {@link MlogException} if they are rejected. After
     * REQUEST_TIMED_OUT, the steps may still take effect.
     */
    public static void commit(MetadataLog log, List<? extends LinkStep> steps) {
        if (!steps.isEmpty()
                && await(log.submit(new MetadataCommand.ChangeLink(steps)))
                        instanceof CommandResult.Refused refused) {
            throw refused.toException();
        }
    }

    /** Fails as {@link #commit} would, but changes nothing. */
    public static void check(MetadataLog log, List<? extends LinkStep> steps) {
        if (MetadataMachine.preview(
                        log.image(), new MetadataCommand.ChangeLink(steps), log.admission())
                instanceof CommandResult.Refused refused) {
            throw refused.toException();
        }
    }

    /** Waits for a future that has its own timeout, and unwraps its {@link MlogException}. */
    public static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException failure) {
            throw MlogException.causeOf(failure) instanceof MlogException known ? known : failure;
        }
    }
}
