package io.mlog.protocol;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Lists the problems that a broker knows of: in the metadata, on the broker itself, and in the
 * partitions that it leads.
 */
public final class ListFindings {

    private ListFindings() {}

    /**
     * The request.
     *
     * @param topic limits the findings to this topic
     * @param partition limits the findings to this partition of the topic
     * @param stop whether to return {@code againstStop}
     */
    public record Request(Optional<String> topic, OptionalInt partition, boolean stop)
            implements RpcRequest<Response> {
        public Request {
            Range.check(
                    partition.isEmpty() || topic.isPresent(),
                    "field 'partition' requires field 'topic'");
        }

        @Override
        public String type() {
            return "ListFindings";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.optional("topic", topic);
            out.optional("partition", partition);
            out.flag("stop", stop);
        }

        static Request read(JsonReader in) throws IOException {
            Optional<String> topic = Optional.empty();
            OptionalInt partition = OptionalInt.empty();
            boolean stop = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.optionalString();
                    case "partition" -> partition = OptionalInt.of(in.int32(0, Integer.MAX_VALUE));
                    case "stop" -> stop = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(topic, partition, stop);
        }
    }

    /**
     * The findings.
     *
     * @param againstStop the reasons why this broker is not safe to stop
     */
    public record Response(List<Finding> findings, List<String> againstStop)
            implements RpcResponse {
        public Response {
            findings = List.copyOf(findings);
            againstStop = List.copyOf(againstStop);
        }

        @Override
        public String type() {
            return "ListFindingsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("findings", findings, Finding::write);
            out.stringList("againstStop", againstStop);
        }

        static Response read(JsonReader in) throws IOException {
            List<Finding> findings = List.of();
            List<String> againstStop = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "findings" -> findings = in.list(Finding::read);
                    case "againstStop" -> againstStop = in.list(JsonReader::string);
                    default -> in.skip();
                }
            }
            return new Response(findings, againstStop);
        }
    }
}
