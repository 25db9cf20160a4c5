package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Encodes up to {@value #MAX_VALUES} JSON documents with a registered schema. If the response has
 * only the first results, send the remaining documents again.
 */
public final class EncodeValues {
    /** The maximum number of values in a request. */
    public static final int MAX_VALUES = 1000;

    private EncodeValues() {}

    /**
     * The request.
     *
     * @param schemaId empty for the latest version of the subject {@code TOPIC-value}
     * @param message the name of a Protobuf message; empty for the first in the schema
     * @param values JSON documents in UTF-8
     * @param maxBytes limits the values in the response, which may then have no results
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Topic(Operation.WRITE)
    public record Request(
            String topic,
            @RejectNull OptionalInt schemaId,
            @RejectNull Optional<String> message,
            List<Bytes> values,
            OptionalInt maxBytes)
            implements RpcRequest<Response> {
        public Request {
            values = List.copyOf(values);
            Range.check(
                    values.size() <= MAX_VALUES,
                    "field 'values' has more than " + MAX_VALUES + " elements");
        }
    }

    /**
     * The results, in the order of the request. If they are large or take long, the response has
     * only the first ones, but at least one if the request has any and no {@code maxBytes}.
     */
    public record Response(int schemaId, List<Encoded> values) implements RpcResponse {
        public Response {
            values = List.copyOf(values);
        }
    }

    /**
     * One result. Exactly one of its parts is present.
     *
     * @param bytes a record's value, beginning with the schema ID
     * @param problem why the document does not match the schema, with the field
     */
    public record Encoded(
            @RejectNull Optional<Bytes> bytes, @RejectNull Optional<String> problem) {}
}
