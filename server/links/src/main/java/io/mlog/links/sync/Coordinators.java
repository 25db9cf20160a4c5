package io.mlog.links.sync;

import java.util.Collection;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** The group coordinators of one cluster. Methods block, and fail with an MlogException. */
interface Coordinators {
    /** The brokers that may coordinate groups. */
    Collection<Integer> brokers();

    int coordinatorOf(String group);

    /** Whether one OffsetFetch request may name several groups (KIP-709). */
    boolean fetchesInBatches(int broker);

    <R extends AbstractResponse> R send(
            int broker, AbstractRequest.Builder<?> request, Class<R> type);
}
