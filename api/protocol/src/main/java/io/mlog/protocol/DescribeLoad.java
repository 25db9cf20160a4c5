package io.mlog.protocol;

import java.io.IOException;
import java.util.List;

/** Returns the size of every topic, counting only the partitions that the broker leads. */
public final class DescribeLoad {

    private DescribeLoad() {}

    /** The request; it has no fields. */
    public record Request() implements RpcRequest<Response> {

        @Override
        public String type() {
            return "DescribeLoad";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {}

        static Request read(JsonReader in) throws IOException {
            in.skipFields();
            return new Request();
        }
    }

    /** Every topic, in no order. */
    public record Response(List<Topic> topics) implements RpcResponse {
        public Response {
            topics = List.copyOf(topics);
        }

        @Override
        public String type() {
            return "DescribeLoadResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("topics", topics, Topic::write);
        }

        static Response read(JsonReader in) throws IOException {
            List<Topic> topics = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topics" -> topics = in.list(Topic::read);
                    default -> in.skip();
                }
            }
            return new Response(topics);
        }
    }

    /**
     * A topic.
     *
     * @param partitions the total number of partitions
     * @param led the number of partitions included in the sums
     * @param records the number of offsets between the log start offsets and the high watermarks
     * @param written the sum of the high watermarks
     * @param bytes the size of the leaders' logs
     */
    public record Topic(
            String name,
            int partitions,
            int replicas,
            int led,
            long records,
            long written,
            long bytes) {

        static void write(JsonWriter out, Topic element) throws IOException {
            out.beginObject();
            out.string("name", element.name);
            out.number("partitions", element.partitions);
            out.number("replicas", element.replicas);
            out.number("led", element.led);
            out.number("records", element.records);
            out.number("written", element.written);
            out.number("bytes", element.bytes);
            out.endObject();
        }

        static Topic read(JsonReader in) throws IOException {
            String name = null;
            Integer partitions = null;
            Integer replicas = null;
            Integer led = null;
            Long records = null;
            Long written = null;
            Long bytes = null;
            in.object();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "name" -> name = in.string();
                    case "partitions" -> partitions = in.int32(0, Integer.MAX_VALUE);
                    case "replicas" -> replicas = in.int32(0, Integer.MAX_VALUE);
                    case "led" -> led = in.int32(0, Integer.MAX_VALUE);
                    case "records" -> records = in.int64();
                    case "written" -> written = in.int64();
                    case "bytes" -> bytes = in.int64();
                    default -> in.skip();
                }
            }
            return new Topic(
                    in.required("name", name),
                    in.required("partitions", partitions),
                    in.required("replicas", replicas),
                    in.required("led", led),
                    in.required("records", records),
                    in.required("written", written),
                    in.required("bytes", bytes));
        }
    }
}
