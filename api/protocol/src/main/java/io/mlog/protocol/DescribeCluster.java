package io.mlog.protocol;

import io.mlog.model.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Describes the brokers of the cluster. */
public final class DescribeCluster {
    private DescribeCluster() {}

    /** The request; it has no fields. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public String type() {
            return "DescribeCluster";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) {}

        static Request read(JsonReader in) throws IOException {
            in.skipFields();
            return new Request();
        }
    }

    /**
     * The cluster.
     *
     * @param clusterId the permanent cluster ID
     */
    public record Response(String clusterId, List<Node> nodes, Raft raft) implements RpcResponse {
        public Response {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String type() {
            return "DescribeClusterResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("clusterId", clusterId);
            out.list("nodes", nodes, Node::write);
            raft.write(out);
        }

        static Response read(JsonReader in) throws IOException {
            String clusterId = null;
            List<Node> nodes = null;
            Raft raft = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "clusterId" -> clusterId = in.string();
                    case "nodes" -> nodes = in.list(Node::read);
                    case "raft" -> raft = Raft.read(in);
                    default -> in.skip();
                }
            }
            return new Response(
                    in.required("clusterId", clusterId),
                    in.required("nodes", nodes),
                    in.required("raft", raft));
        }
    }

    /**
     * A broker.
     *
     * @param id the node ID
     * @param brokerId the numeric ID that Kafka clients see
     * @param addr the address at which this client can reach the broker
     * @param state up, fenced, stopping or failed
     * @param version the mlog version that the broker registered
     * @param roles such as broker and voter
     * @param replicas the number of replicas on the broker
     * @param leads the number of partitions that the broker leads
     * @param outOfSync the number of its replicas that are not in the ISR
     * @param lag its highest replication lag, in records, among the partitions led by the
     *     responding broker; empty if it follows none of them
     * @param problems the problems that the broker reports; empty if it was not queried or did not
     *     respond
     */
    public record Node(
            String id,
            int brokerId,
            HostPort addr,
            String state,
            String version,
            List<String> roles,
            int replicas,
            int leads,
            int outOfSync,
            OptionalLong lag,
            Optional<List<String>> problems) {
        public Node {
            roles = List.copyOf(roles);
            problems = problems.map(List::copyOf);
        }

        /** A broker that has not reported its problems. */
        public Node(
                String id,
                int brokerId,
                HostPort addr,
                String state,
                String version,
                List<String> roles,
                int replicas,
                int leads,
                int outOfSync,
                OptionalLong lag) {
            this(
                    id,
                    brokerId,
                    addr,
                    state,
                    version,
                    roles,
                    replicas,
                    leads,
                    outOfSync,
                    lag,
                    Optional.empty());
        }

        static Node read(JsonReader in) throws IOException {
            in.object();
            String id = null;
            Integer brokerId = null;
            HostPort addr = null;
            String state = null;
            String version = null;
            List<String> roles = null;
            int replicas = 0;
            int leads = 0;
            int outOfSync = 0;
            OptionalLong lag = OptionalLong.empty();
            Optional<List<String>> problems = Optional.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "id" -> id = in.string();
                    case "brokerId" -> brokerId = in.int32(0, Integer.MAX_VALUE);
                    case "addr" -> addr = in.address();
                    case "state" -> state = in.string();
                    case "version" -> version = in.string();
                    case "roles" -> roles = in.list(JsonReader::string);
                    case "replicas" -> replicas = in.int32(0, Integer.MAX_VALUE);
                    case "leads" -> leads = in.int32(0, Integer.MAX_VALUE);
                    case "outOfSync" -> outOfSync = in.int32(0, Integer.MAX_VALUE);
                    case "lag" -> lag = in.optionalInt64();
                    case "problems" -> problems = Optional.of(in.list(JsonReader::string));
                    default -> in.skip();
                }
            }
            return new Node(
                    in.required("id", id),
                    in.required("brokerId", brokerId),
                    in.required("addr", addr),
                    in.required("state", state),
                    in.required("version", version),
                    in.required("roles", roles),
                    replicas,
                    leads,
                    outOfSync,
                    lag,
                    problems);
        }

        static void write(JsonWriter out, Node element) throws IOException {
            out.beginObject();
            out.string("id", element.id);
            out.number("brokerId", element.brokerId);
            out.string("addr", element.addr.toString());
            out.string("state", element.state);
            out.string("version", element.version);
            out.stringList("roles", element.roles);
            out.number("replicas", element.replicas);
            out.number("leads", element.leads);
            out.number("outOfSync", element.outOfSync);
            out.optional("lag", element.lag);
            if (element.problems.isPresent()) {
                out.stringList("problems", element.problems.get());
            }
            out.endObject();
        }
    }

    /**
     * The metadata quorum.
     *
     * @param leader the controller's node ID; empty if there is no controller
     * @param term the current Raft term
     * @param voters the node IDs of the voters
     */
    public record Raft(Optional<String> leader, long term, List<String> voters) {
        public Raft {
            voters = List.copyOf(voters);
        }

        static Raft read(JsonReader in) throws IOException {
            in.object();
            Optional<String> leader = Optional.empty();
            Long term = null;
            List<String> voters = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "leader" -> leader = in.optionalString();
                    case "term" -> term = in.int64();
                    case "voters" -> voters = in.list(JsonReader::string);
                    default -> in.skip();
                }
            }
            return new Raft(leader, in.required("term", term), in.required("voters", voters));
        }

        void write(JsonWriter out) throws IOException {
            out.field("raft");
            out.beginObject();
            out.stringOrNull("leader", leader);
            out.number("term", term);
            out.stringList("voters", voters);
            out.endObject();
        }
    }
}
