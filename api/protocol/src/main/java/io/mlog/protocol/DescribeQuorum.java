package io.mlog.protocol;

import io.mlog.model.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** Describes the metadata quorum and the replication progress of each member. */
public final class DescribeQuorum {
    private DescribeQuorum() {}

    /**
     * The request.
     *
     * @param leaderOnly if true, a broker that is not the controller returns NOT_CONTROLLER;
     *     otherwise it forwards the request to the controller
     */
    public record Request(boolean leaderOnly) implements RpcRequest<Response> {
        @Override
        public String type() {
            return "DescribeQuorum";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.flag("leaderOnly", leaderOnly);
        }

        static Request read(JsonReader in) throws IOException {
            boolean leaderOnly = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "leaderOnly" -> leaderOnly = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(leaderOnly);
        }
    }

    /**
     * The quorum as seen by the controller.
     *
     * @param leader the controller's node ID
     * @param term the current Raft term
     * @param committed the index of the last metadata log entry that is stored on a majority
     */
    public record Response(String leader, long term, long committed, List<Member> members)
            implements RpcResponse {
        public Response {
            members = List.copyOf(members);
        }

        @Override
        public String type() {
            return "DescribeQuorumResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("leader", leader);
            out.number("term", term);
            out.number("committed", committed);
            out.list("members", members, Member::write);
        }

        static Response read(JsonReader in) throws IOException {
            String leader = null;
            Long term = null;
            Long committed = null;
            List<Member> members = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "leader" -> leader = in.string();
                    case "term" -> term = in.int64();
                    case "committed" -> committed = in.int64();
                    case "members" -> members = in.list(Member::read);
                    default -> in.skip();
                }
            }
            return new Response(
                    in.required("leader", leader),
                    in.required("term", term),
                    in.required("committed", committed),
                    in.required("members", members));
        }
    }

    /**
     * A quorum member.
     *
     * @param node the node ID
     * @param directory the random ID of the member's data directory
     * @param addr the member's Raft address
     * @param voter whether the member counts towards the majority
     * @param index the index of the last log entry on the member's disk; empty if it has not
     *     responded yet
     * @param silentMs the time since the member's last response; empty if it has not responded yet
     */
    public record Member(
            String node,
            String directory,
            HostPort addr,
            boolean voter,
            OptionalLong index,
            OptionalLong silentMs) {
        static Member read(JsonReader in) throws IOException {
            in.object();
            String node = null;
            String directory = null;
            HostPort addr = null;
            boolean voter = false;
            OptionalLong index = OptionalLong.empty();
            OptionalLong silentMs = OptionalLong.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "node" -> node = in.string();
                    case "directory" -> directory = in.string();
                    case "addr" -> addr = in.address();
                    case "voter" -> voter = in.bool();
                    case "index" -> index = in.optionalInt64();
                    case "silentMs" -> silentMs = in.optionalInt64();
                    default -> in.skip();
                }
            }
            return new Member(
                    in.required("node", node),
                    in.required("directory", directory),
                    in.required("addr", addr),
                    voter,
                    index,
                    silentMs);
        }

        static void write(JsonWriter out, Member member) throws IOException {
            out.beginObject();
            out.string("node", member.node);
            out.string("directory", member.directory);
            out.string("addr", member.addr.toString());
            out.bool("voter", member.voter);
            out.optional("index", member.index);
            out.optional("silentMs", member.silentMs);
            out.endObject();
        }
    }
}
