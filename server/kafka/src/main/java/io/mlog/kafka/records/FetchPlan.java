package io.mlog.kafka.records;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The meaning of one consumer's Fetch, alone or in its session (KIP-227). */
public sealed interface FetchPlan {
    /** The request does not match its session; the client begins another one. */
    record Refused(Errors error) implements FetchPlan {}

    /** The request is answered. */
    sealed interface Served extends FetchPlan {}

    /** A request without a session: every partition is in the answer. */
    record Whole(List<PartitionFetchRequest> requests) implements Served {}

    /**
     * The request begins or continues a session.
     *
     * @param nextEpoch epoch of the next request
     * @param everything whether the answer also has partitions without news
     */
    record InSession(FetchSession session, int nextEpoch, boolean everything) implements Served {}

    /**
     * A request without a session, which is served through one that the client does not know.
     *
     * @param listed the partitions of the request in its order, all of which are in the response
     */
    record Implicit(InSession inSession, List<SessionPartition> listed) implements Served {}
}
