package io.mlog.protocol;

import java.util.List;

/** Decodes records to JSON with the schemas that they name. Any broker responds. */
public final class DecodeRecords {
    /** The maximum number of records in a request. */
    public static final int MAX_RECORDS = 1000;

    private DecodeRecords() {}

    /** The request, with the topic from which the records were read. */
    public record Request(String topic, List<FetchedRecord> records)
            implements RpcRequest<Response> {
        public Request {
            records = List.copyOf(records);
            Range.check(
                    records.size() <= MAX_RECORDS,
                    "field 'records' has more than " + MAX_RECORDS + " elements");
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The results, in the order of the request. If they are large or take long, the response has
     * only the first ones, but at least one.
     */
    public record Response(List<DecodedRecord> records) implements RpcResponse {
        public Response {
            records = List.copyOf(records);
        }
    }
}
