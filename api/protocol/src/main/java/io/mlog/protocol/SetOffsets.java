package io.mlog.protocol;

import java.io.IOException;
import java.util.List;

/** Sets the committed offsets of a group that has no members, in one step. */
public final class SetOffsets {
    /** The maximum number of offsets per request. */
    public static final int MAX_OFFSETS = 1000;

    private SetOffsets() {}

    /**
     * The request.
     *
     * @param dryRun whether to validate the request without changing any offset
     */
    public record Request(String group, List<PartitionOffset> offsets, boolean dryRun)
            implements RpcRequest<Response> {
        public Request {
            offsets = List.copyOf(offsets);
            Range.check(
                    !offsets.isEmpty() && offsets.size() <= MAX_OFFSETS,
                    "field 'offsets' has %d elements, but must have between 1 and %d"
                            .formatted(offsets.size(), MAX_OFFSETS));
        }

        @Override
        public String type() {
            return "SetOffsets";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("group", group);
            out.list("offsets", offsets, PartitionOffset::write);
            out.flag("dryRun", dryRun);
        }

        static Request read(JsonReader in) throws IOException {
            String group = null;
            List<PartitionOffset> offsets = List.of();
            boolean dryRun = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "group" -> group = in.string();
                    case "offsets" -> offsets = in.list(PartitionOffset::read);
                    case "dryRun" -> dryRun = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(in.required("group", group), offsets, dryRun);
        }
    }

    /**
     * The previous offsets, which can be used to undo the change.
     *
     * @param before the group's previously committed offsets for these partitions
     */
    public record Response(List<PartitionOffset> before) implements RpcResponse {
        public Response {
            before = List.copyOf(before);
        }

        @Override
        public String type() {
            return "SetOffsetsResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.list("before", before, PartitionOffset::write);
        }

        static Response read(JsonReader in) throws IOException {
            List<PartitionOffset> before = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "before" -> before = in.list(PartitionOffset::read);
                    default -> in.skip();
                }
            }
            return new Response(before);
        }
    }
}
