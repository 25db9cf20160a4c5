package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decodes up to {@value #MAX_RECORDS} records to JSON with their schemas. If the response has only
 * the first results, send the remaining records again.
 */
public final class DecodeRecords {
    /** The maximum number of records in a request. */
    public static final int MAX_RECORDS = 1000;

    private DecodeRecords() {}

    /**
     * The request, with the topic from which the records were read.
     *
     * @param maxBytes limits the JSON in the response, which may then have no results
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Topic(Operation.READ)
    public record Request(String topic, List<FetchedRecord> records, OptionalInt maxBytes)
            implements RpcRequest<Response> {
        public Request {
            records = List.copyOf(records);
            Range.check(
                    records.size() <= MAX_RECORDS,
                    "field 'records' has more than " + MAX_RECORDS + " elements");
        }
    }

    /**
     * The results, in the order of the request. If they are large or take long, the response has
     * only the first ones, but at least one unless the request has {@code maxBytes}.
     */
    public record Response(List<DecodedRecord> records) implements RpcResponse {
        public Response {
            records = List.copyOf(records);
        }
    }
}
