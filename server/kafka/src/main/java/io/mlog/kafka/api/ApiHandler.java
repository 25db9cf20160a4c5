package io.mlog.kafka.api;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * Answers the requests of one API. Thread-safe; no state between calls.
 *
 * @param <Q> the parsed request
 */
public interface ApiHandler<Q> {
    /** The API with the versions that this handler supports, as ApiVersions reports them. */
    ApiVersionRange versions();

    /**
     * Most elements of the array that comes first in a request, when that is less than the limits
     * say: Kafka's classes read some arrays into hash tables that are filled in cubic time when
     * hashes collide.
     */
    default int maxOfFirstArray() {
        return Integer.MAX_VALUE;
    }

    /** Reads a request of one of those versions; throws any unchecked exception when malformed. */
    Q parse(Readable request, short version);

    /**
     * Must answer the call exactly once, now or later, unless it has {@linkplain
     * KafkaConnection#postpone postponed} the request. Does not block.
     */
    void handle(Q request, Call call);

    /**
     * Answers a request that is too large to be read; only where Kafka has no response for that,
     * the connection is closed.
     *
     * @param body the request without its header, and maybe without its end
     * @param why for people
     */
    default void reject(ByteBuffer body, Call call, String why) {
        ApiKeys api = ApiKeys.forId(versions().key());
        RequestBeginning.of(api, call.version(), body)
                .flatMap(known ->
                        known.refusal(api, call.version(), new PolicyViolationException(why)))
                .ifPresentOrElse(call::reply, () -> call.close(why));
    }
}
