package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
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
     * @param stop whether to return {@code againstStop}, the reasons why the broker is not safe to
     *     stop
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    public record Request(
            Optional<String> topic, @RejectNull OptionalInt partition, @OmitDefault boolean stop)
            implements RpcRequest<Response> {
        public Request {
            Range.check(
                    partition.isEmpty() || topic.isPresent(),
                    "field 'partition' requires field 'topic'");
        }

        @Override
        public void authorize(AccessCheck access) {
            topic.ifPresent(name -> access.require(Operation.DESCRIBE, ResourceType.TOPIC, name));
            if (stop) {
                access.requireCluster(Operation.DESCRIBE);
            }
        }
    }

    /**
     * The findings.
     *
     * @param againstStop the reasons why this broker is not safe to stop
     */
    public record Response(@Default List<Finding> findings, @Default List<String> againstStop)
            implements RpcResponse {
        public Response {
            findings = List.copyOf(findings);
            againstStop = List.copyOf(againstStop);
        }
    }
}
