package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;

/**
 * A response of the JSON RPC. It carries the {@code id} of its request, because responses can
 * arrive out of order.
 */
public interface RpcResponse extends Message {
    /** The {@code type} field, such as {@code ProduceResponse}. */
    @Override
    default String type() {
        return Json.TYPES.get(getClass());
    }

    @Override
    default void writeFields(JsonWriter out) throws IOException {
        MessageTable.writeResponse(out, this);
    }

    /** Maps the types on the wire to classes. */
    final class Reading {
        private Reading() {}

        static RpcResponse read(String type, JsonReader in) throws IOException {
            RpcResponse response =
                    type.equals("Error")
                            ? ErrorResponse.read(in)
                            : MessageTable.readResponse(type, in);
            if (response == null) {
                throw new MlogException(
                        ErrorCode.UNKNOWN_TYPE, "response type '" + type + "' is unknown");
            }
            return response;
        }
    }
}
