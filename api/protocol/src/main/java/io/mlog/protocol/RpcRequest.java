package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.io.IOException;
import java.util.Optional;

/**
 * A request of the JSON RPC. Every message type has a file in this package with the request and its
 * response; an {@link ErrorResponse} may be sent instead of the response. The record declares its
 * operation with {@link Sent} and {@link Requires}. Only the records of this package may implement
 * this interface.
 *
 * <p>Constructors reject out-of-range values with {@code MlogException} INVALID_REQUEST, naming the
 * field, on both the sending and the receiving side.
 *
 * @param <R> the response
 */
public interface RpcRequest<R extends RpcResponse> extends Message {
    /** What the record declares with {@link Sent}. */
    default RequestType declaration() {
        return RequestType.BY_CLASS.get(getClass());
    }

    /** The class of the response to a successful request. */
    @SuppressWarnings("unchecked") // The registry is generated from the argument of R.
    default Class<R> responseType() {
        return (Class<R>) declaration().response();
    }

    /** Throws unless the sender has the permissions that the record {@link Requires requires}. */
    default void authorize(AccessCheck access) {
        RequestTable.authorize(this, access);
    }

    /** The partition whose leader serves this request; empty for other destinations. */
    default Optional<TopicPartition> routedPartition() {
        return RequestTable.partition(this);
    }

    /** The group whose coordinator serves this request; empty for other destinations. */
    default Optional<String> routedGroup() {
        return RequestTable.group(this);
    }

    /** The {@code type} field, such as {@code Produce}. */
    @Override
    default String type() {
        return Json.TYPES.get(getClass());
    }

    @Override
    default void writeFields(JsonWriter out) throws IOException {
        MessageTable.writeRequest(out, this);
    }

    /** Maps the types on the wire to classes. */
    final class Reading {
        private Reading() {}

        static RpcRequest<?> read(String type, JsonReader in) throws IOException {
            RpcRequest<?> request = MessageTable.readRequest(type, in);
            if (request == null) {
                throw new MlogException(
                        ErrorCode.UNKNOWN_TYPE,
                        "unknown request type '"
                                + type
                                + "': see docs/reference/json-rpc.md for the valid types");
            }
            return request;
        }
    }
}
