package io.mlog.kafka.transactions;

import io.mlog.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The calling side of a request between brokers that carries several calls, each with its own
 * outcome.
 */
public interface CallCodec<T> {
    /** The client id of these requests. */
    String CLIENT_ID = "mlog-transactions";

    /** A complete frame, its length included. */
    ByteBuffer request(int correlationId, List<T> calls);

    /**
     * The outcomes in the order of the calls; throws any unchecked exception when the frame,
     * without its length, is not the answer.
     */
    List<ErrorCode> outcomes(int correlationId, ByteBuffer frame);
}
