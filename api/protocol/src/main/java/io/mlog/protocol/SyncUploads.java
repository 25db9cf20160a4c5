package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * Returns what the broker has yet to upload, and starts uploads early. Brokers send it to each
 * other.
 *
 * @hidden For mlog's own modules.
 */
public final class SyncUploads {
    private SyncUploads() {}

    /**
     * The request.
     *
     * @param wanted the offsets below which records are to be uploaded now
     * @param backupIndex the controller backs up the metadata now if its backup is below this index
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.IDEMPOTENT_CHANGE, by = Sender.BROKER)
    @Requires.Cluster(Operation.ALTER)
    public record Request(@OmitDefault List<End> wanted, @OmitDefault long backupIndex)
            implements RpcRequest<Response> {
        public Request {
            wanted = List.copyOf(wanted);
        }
    }

    /**
     * The state of the broker's uploads.
     *
     * @param ends the log end offset of each backed-up partition that it leads; 0 if the local log
     *     is empty
     * @param backupIndex of the last backup of the metadata that it wrote; -1 if there is none
     * @param busy whether wanted records are being uploaded
     * @param problem the last error of an upload
     * @param staying whether it has a remote store and is not stopping
     * @param damaged a partition of which the store has lost objects
     */
    public record Response(
            List<End> ends,
            long ageMs,
            long backupIndex,
            @OmitDefault boolean busy,
            Optional<String> problem,
            @OmitDefault boolean staying,
            Optional<String> damaged)
            implements RpcResponse {
        public Response {
            ends = List.copyOf(ends);
        }
    }

    /** An offset of a partition in a leader epoch. */
    public record End(TopicId topicId, int partition, int leaderEpoch, long offset) {}
}
