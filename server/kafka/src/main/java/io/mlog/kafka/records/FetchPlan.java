package io.mlog.kafka.records;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** How a consumer's Fetch request is served, with or without a fetch session (KIP-227). */
public sealed interface FetchPlan {
    /** The request does not match its session, so the client must start a new session. */
    record Rejected(Errors error) implements FetchPlan {}

    /** The request is valid and will be served. */
    sealed interface Served extends FetchPlan {}

    /** A request without a session: every partition is in the response. */
    record Sessionless(List<PartitionFetchRequest> requests) implements Served {}

    /**
     * The request begins or continues a session.
     *
     * @param nextEpoch the session epoch of the next request
     * @param everything whether the response also includes unchanged partitions
     */
    record InSession(FetchSession session, int nextEpoch, boolean everything) implements Served {}

    /**
     * A request without a session, served through an internal session that is hidden from the
     * client.
     *
     * @param listed the partitions in request order, all of which are in the response
     */
    record Implicit(InSession inSession, List<SessionPartition> listed) implements Served {}
}
