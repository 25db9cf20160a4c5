package io.mlog.client;

import io.mlog.protocol.AcceptMissingOffsets;
import io.mlog.protocol.AlterLink;
import io.mlog.protocol.CreateLink;
import io.mlog.protocol.DeleteLink;
import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.FenceTopics;
import io.mlog.protocol.RecopyLink;
import io.mlog.protocol.ReverseLink;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.SwitchLink;
import io.mlog.protocol.UnfenceTopics;
import io.mlog.protocol.VerifyLink;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Manages the links that copy topics from other clusters. {@link AdminClient#links} returns it.
 * Thread-safe; every method blocks, and throws {@link io.mlog.model.MlogException} on failure.
 */
public final class Links {
    private static final long POLL_INTERVAL_NANOS = 100_000_000;

    private final ClusterCaller caller;
    private final boolean acceptsMissingOffsets;

    Links(ClusterCaller caller) {
        this(caller, false);
    }

    private Links(ClusterCaller caller, boolean acceptsMissingOffsets) {
        this.caller = caller;
        this.acceptsMissingOffsets = acceptsMissingOffsets;
    }

    /**
     * Returns the same links, whose cutovers continue although the offsets of some groups are
     * hidden or not copied yet. Such groups can skip records, or read them again.
     */
    public Links acceptingMissingOffsets() {
        return new Links(caller, true);
    }

    /** Creates a link unless the request is a dry run, and returns the migration report. */
    public CreateLink.Response create(CreateLink.Request request) {
        return call(request);
    }

    /** Changes, pauses or resumes a link, and returns the changes as sentences. */
    public List<String> alter(AlterLink.Request request) {
        return call(request).changes();
    }

    /** Copies the stopped partitions of a link again, and returns the changes as sentences. */
    public List<String> recopy(RecopyLink.Request request) {
        return call(request).changes();
    }

    /** Deletes a link, and returns the changes as sentences. */
    public List<String> delete(DeleteLink.Request request) {
        return call(request).changes();
    }

    /** Returns all links, without their topics. */
    public List<DescribeLinks.Link> list() {
        return call(new DescribeLinks.Request(Optional.empty())).links();
    }

    /**
     * Compares the records and group offsets with the source, and returns the totals. Every record
     * is read in both clusters.
     *
     * @param topics regular expressions for whole topic names; empty for all topics of the link
     * @param progress receives the totals after each step
     */
    public VerifyLink.Response verify(
            String name, List<String> topics, Consumer<VerifyLink.Response> progress) {
        VerifyLink.Response total =
                new VerifyLink.Response(0, 0, 0, 0, 0, List.of(), List.of(), Optional.empty());
        do {
            VerifyLink.Response step = call(new VerifyLink.Request(name, topics, total.cursor()));
            total =
                    new VerifyLink.Response(
                            total.partitions() + step.partitions(),
                            total.records() + step.records(),
                            total.compacted() + step.compacted(),
                            total.undecided() + step.undecided(),
                            total.groups() + step.groups(),
                            Stream.concat(total.differences().stream(), step.differences().stream())
                                    .toList(),
                            Stream.concat(total.notes().stream(), step.notes().stream()).toList(),
                            step.cursor());
            progress.accept(total);
        } while (total.cursor().isPresent());
        return total;
    }

    /** Returns one link with its topics, and what prevents a cutover. */
    public DescribeLinks.Link describe(String name) {
        return call(new DescribeLinks.Request(Optional.of(name))).links().get(0);
    }

    /**
     * Returns what a cutover, failover or rollback would do. The topics are regular expressions.
     */
    public SwitchLink.Response planSwitch(SwitchLink.Request request) {
        return send(request.with(SwitchLink.Action.PLAN, request.topics()));
    }

    /**
     * Starts or aborts a cutover, failover or rollback, and waits for its end. After a controller
     * change, it sends the request again.
     *
     * @param request with the action START and the topics of the plan, or with the action ABORT
     * @param progress receives every response, on the calling thread
     * @return the last response, whose phase is DONE, ABORTED or FAILED
     */
    public SwitchLink.Response runSwitch(
            SwitchLink.Request request, Consumer<SwitchLink.Response> progress) {
        List<String> names =
                switch (request.action()) {
                    case START -> request.topics();
                    case ABORT -> List.of();
                    case PLAN, POLL ->
                            throw new IllegalArgumentException(
                                    "the action is "
                                            + request.action()
                                            + ", but must be START or ABORT");
                };
        for (SwitchLink.Request next = request; ; ) {
            SwitchLink.Response response = send(next);
            progress.accept(response);
            if (response.phase() == SwitchLink.Phase.IDLE) {
                next = request;
            } else if (response.phase() == SwitchLink.Phase.RUNNING) {
                next = request.with(SwitchLink.Action.POLL, names);
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            } else {
                return response;
            }
        }
    }

    private SwitchLink.Response send(SwitchLink.Request request) {
        boolean plans = request.action() == SwitchLink.Action.PLAN;
        if (acceptsMissingOffsets
                && request.kind() == SwitchLink.Kind.CUTOVER
                && (plans || request.action() == SwitchLink.Action.START)) {
            return call(new AcceptMissingOffsets.Request(
                            request.name(),
                            request.topics(),
                            request.noFence(),
                            request.timeoutMs(),
                            plans))
                    .cutover();
        }
        return call(request);
    }

    /** Removes the fences that the cutover to another cluster has set in this cluster. */
    public UnfenceTopics.Response unfence(UnfenceTopics.Request request) {
        return call(request);
    }

    /** Fences topics. The target of a link calls this on its source during a cutover. */
    public FenceTopics.Response fence(FenceTopics.Request request) {
        return call(request);
    }

    /** Reverses a link. The target of the link calls this on its source during a rollback. */
    public ReverseLink.Response reverse(ReverseLink.Request request) {
        return call(request);
    }

    private <R extends RpcResponse> R call(RpcRequest<R> request) {
        return caller.await(caller.call(request));
    }
}
