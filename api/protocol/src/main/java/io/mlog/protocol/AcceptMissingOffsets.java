package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.OptionalLong;

/**
 * Plans or starts a cutover as SwitchLink does, but accepts that the offsets of some groups are
 * hidden or not copied yet. Send it to the controller, and poll with SwitchLink.
 */
public final class AcceptMissingOffsets {
    private AcceptMissingOffsets() {}

    /**
     * The request. The other fields are those of SwitchLink.
     *
     * @param dryRun whether to plan the cutover instead of starting it
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(
            String name,
            @OmitDefault List<String> topics,
            @OmitDefault boolean noFence,
            OptionalLong timeoutMs,
            @OmitDefault boolean dryRun)
            implements RpcRequest<Response> {
        public Request {
            topics = List.copyOf(topics);
        }

        /** The same cutover, without the acceptance. */
        public SwitchLink.Request cutover() {
            return new SwitchLink.Request(
                    name,
                    SwitchLink.Kind.CUTOVER,
                    dryRun ? SwitchLink.Action.PLAN : SwitchLink.Action.START,
                    topics,
                    noFence,
                    timeoutMs);
        }
    }

    /** The plan or the progress, with the fields of SwitchLink's response. */
    public record Response(
            SwitchLink.Phase phase,
            String status,
            @OmitDefault List<String> topics,
            @OmitDefault List<SwitchLink.Change> changes,
            @OmitDefault List<String> notes,
            @OmitDefault List<String> blockers)
            implements RpcResponse {
        public Response {
            topics = List.copyOf(topics);
            changes = List.copyOf(changes);
            notes = List.copyOf(notes);
            blockers = List.copyOf(blockers);
        }

        /** The same fields. */
        public static Response of(SwitchLink.Response same) {
            return new Response(
                    same.phase(),
                    same.status(),
                    same.topics(),
                    same.changes(),
                    same.notes(),
                    same.blockers());
        }

        /** The same fields. */
        public SwitchLink.Response cutover() {
            return new SwitchLink.Response(phase, status, topics, changes, notes, blockers);
        }
    }
}
