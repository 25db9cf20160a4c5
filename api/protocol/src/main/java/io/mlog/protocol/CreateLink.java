package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Operation;
import java.util.List;
import java.util.Map;

/**
 * Checks another cluster, and creates a link that copies its topics into this one. Send it to the
 * controller. With {@code dryRun}, it only returns the migration report. Otherwise the report's
 * {@code problems} fail the request.
 */
public final class CreateLink {
    private CreateLink() {}

    /**
     * The request. Repeating it changes nothing.
     *
     * @param from the source's bootstrap addresses
     * @param properties for TLS and SASL, as {@code ClientSettings.linkProperties} returns them
     * @param topics regular expressions for whole topic names; empty for all topics
     * @param exclude takes precedence over {@code topics}
     * @param limitBytesPerSecond the bandwidth limit; 0 for none
     * @param acceptUnenforcedAcls whether to copy from a source that enforces ACLs although this
     *     cluster does not
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    public record Request(
            String name,
            List<String> from,
            @OmitDefault Map<String, String> properties,
            @OmitDefault List<String> topics,
            @OmitDefault List<String> exclude,
            @OmitDefault long limitBytesPerSecond,
            @OmitDefault boolean acceptUnenforcedAcls,
            @OmitDefault boolean dryRun)
            implements RpcRequest<Response> {
        public Request {
            from = List.copyOf(from);
            properties = Map.copyOf(properties);
            topics = List.copyOf(topics);
            exclude = List.copyOf(exclude);
        }

        @Override
        public void authorize(AccessCheck access) {
            CreateLink.authorize(access, true);
        }

        /** Without the properties, which contain secrets. */
        @Override
        public String toString() {
            return "CreateLink " + name;
        }
    }

    /**
     * The migration report.
     *
     * @param summary what the link copies, and the disk space that it needs, as sentences
     * @param problems what prevents the link
     * @param warnings what the operator should do or know before a cutover
     * @param unenforcedAcls whether the link requires {@code acceptUnenforcedAcls}
     * @param existed whether the same link existed before the request
     */
    public record Response(
            String sourceClusterId,
            List<String> summary,
            @OmitDefault List<String> problems,
            @OmitDefault List<String> warnings,
            @OmitDefault boolean unenforcedAcls,
            @OmitDefault boolean existed)
            implements RpcResponse {
        public Response {
            summary = List.copyOf(summary);
            problems = List.copyOf(problems);
            warnings = List.copyOf(warnings);
        }
    }

    /** A link copies the ACLs of its source for as long as a topic follows that source. */
    static void authorize(AccessCheck access, boolean choosesSource) {
        if (choosesSource) {
            access.requireAccessAdmin(
                    "choose the source or the topics of a link, which copies ACLs");
        } else {
            access.requireCluster(Operation.ALTER);
        }
    }
}
