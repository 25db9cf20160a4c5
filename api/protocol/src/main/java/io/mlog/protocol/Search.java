package io.mlog.protocol;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * One step of a search for committed records, newest first, in the partitions of a topic that the
 * broker leads.
 */
public final class Search {
    /** The maximum number of records in a response. */
    public static final int MAX_COUNT = 500;

    /** The maximum number of spans per request. */
    public static final int MAX_SPANS = 100_000;

    private Search() {}

    /**
     * The request.
     *
     * @param spans the offset ranges to search, at most one per partition; empty to search
     *     everything
     * @param maxCount the maximum number of matches, 1 to {@link #MAX_COUNT}
     * @param cutBytes if present, keys and values are truncated to this length and headers are
     *     omitted
     */
    public record Request(
            String topic, RecordFilter filter, List<Span> spans, int maxCount, OptionalInt cutBytes)
            implements RpcRequest<Response> {
        public Request {
            spans = List.copyOf(spans);
            Range.check("maxCount", maxCount, 1, MAX_COUNT);
            Range.check("cutBytes", cutBytes.orElse(0), 0, Integer.MAX_VALUE);
            Range.check(
                    spans.size() <= MAX_SPANS,
                    "field 'spans' has more than " + MAX_SPANS + " elements");
            Range.check(
                    spans.stream().map(Span::partition).distinct().count() == spans.size(),
                    "field 'spans' lists a partition twice");
        }

        @Override
        public String type() {
            return "Search";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.field("filter");
            RecordFilter.write(out, filter);
            out.list("spans", spans, Span::write);
            out.number("maxCount", maxCount);
            out.optional("cutBytes", cutBytes);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            RecordFilter filter = RecordFilter.ALL;
            List<Span> spans = List.of();
            int maxCount = 50;
            OptionalInt cutBytes = OptionalInt.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "filter" -> filter = RecordFilter.read(in);
                    case "spans" -> spans = in.list(Span::read);
                    case "maxCount" -> maxCount = in.int32(0, Integer.MAX_VALUE);
                    case "cutBytes" -> cutBytes = OptionalInt.of(in.int32(0, Integer.MAX_VALUE));
                    default -> in.skip();
                }
            }
            return new Request(in.required("topic", topic), filter, spans, maxCount, cutBytes);
        }
    }

    /**
     * The matches and the progress of the search.
     *
     * @param rest the unsearched part of each span that the broker leads; send these spans in the
     *     next step
     */
    public record Response(List<Match> matches, List<Span> rest) implements RpcResponse {
        public Response {
            matches = List.copyOf(matches);
            rest = List.copyOf(rest);
        }

        @Override
        public String type() {
            return "SearchResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("matches", matches, Match::write);
            out.list("rest", rest, Span::write);
        }

        static Response read(JsonReader in) throws IOException {
            List<Match> matches = List.of();
            List<Span> rest = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "matches" -> matches = in.list(Match::read);
                    case "rest" -> rest = in.list(Span::read);
                    default -> in.skip();
                }
            }
            return new Response(matches, rest);
        }
    }

    /**
     * An offset range in a partition.
     *
     * @param from the first offset, inclusive
     * @param to the last offset, exclusive
     * @param atMs the timestamp that the search has reached; empty before the search starts
     * @param error why the search cannot continue in this partition
     */
    public record Span(
            int partition, long from, long to, OptionalLong atMs, Optional<Refusal> error) {
        public Span {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
            Range.check("from", from, 0, Long.MAX_VALUE);
            Range.check("to", to, from, Long.MAX_VALUE);
        }

        /** A span without an error. */
        public Span(int partition, long from, long to, OptionalLong atMs) {
            this(partition, from, to, atMs, Optional.empty());
        }

        /** Number of its offsets. */
        public long size() {
            return to - from;
        }

        static void write(JsonWriter out, Span element) throws IOException {
            out.beginObject();
            out.number("partition", element.partition);
            out.number("from", element.from);
            out.number("to", element.to);
            out.optional("atMs", element.atMs);
            Refusal.write(out, element.error);
            out.endObject();
        }

        static Span read(JsonReader in) throws IOException {
            Integer partition = null;
            long from = 0;
            long to = Long.MAX_VALUE;
            OptionalLong atMs = OptionalLong.empty();
            Optional<Refusal> error = Optional.empty();
            in.object();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "from" -> from = in.int64();
                    case "to" -> to = in.int64();
                    case "atMs" -> atMs = in.optionalInt64();
                    case "error" -> error = Optional.of(Refusal.read(in));
                    default -> in.skip();
                }
            }
            return new Span(in.required("partition", partition), from, to, atMs, error);
        }
    }

    /**
     * A record that was found.
     *
     * @param keyBytes length of the whole key
     * @param valueBytes length of the whole value
     */
    public record Match(int partition, FetchedRecord record, int keyBytes, int valueBytes) {

        static void write(JsonWriter out, Match element) throws IOException {
            out.beginObject();
            out.number("partition", element.partition);
            out.field("record");
            FetchedRecord.write(out, element.record);
            out.number("keyBytes", element.keyBytes);
            out.number("valueBytes", element.valueBytes);
            out.endObject();
        }

        static Match read(JsonReader in) throws IOException {
            Integer partition = null;
            FetchedRecord record = null;
            Integer keyBytes = null;
            Integer valueBytes = null;
            in.object();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "record" -> record = FetchedRecord.read(in);
                    case "keyBytes" -> keyBytes = in.int32(0, Integer.MAX_VALUE);
                    case "valueBytes" -> valueBytes = in.int32(0, Integer.MAX_VALUE);
                    default -> in.skip();
                }
            }
            return new Match(
                    in.required("partition", partition),
                    in.required("record", record),
                    in.required("keyBytes", keyBytes),
                    in.required("valueBytes", valueBytes));
        }
    }
}
