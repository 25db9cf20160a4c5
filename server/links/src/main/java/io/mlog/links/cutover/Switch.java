package io.mlog.links.cutover;

import io.mlog.core.metadata.image.Link;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.services.security.Caller;
import java.util.List;

/** A cutover, failover or rollback. Every method blocks, and fails with MlogException. */
public interface Switch {
    /**
     * Reports what {@link #run} would do, and changes nothing.
     *
     * @param topics the sorted names of the selected topics, in any state
     */
    Response plan(
            Link link,
            List<String> topics,
            Request request,
            boolean acceptsMissingOffsets,
            Caller user);

    /** Moves the job's topics, beginning at the step that the metadata shows for each. */
    void run(SwitchJob job);

    /** Undoes an unfinished switch of the job's topics, and ignores those in other states. */
    void abort(SwitchJob job);
}
