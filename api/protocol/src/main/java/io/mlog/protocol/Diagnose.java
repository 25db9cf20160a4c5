package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** As {@link ListFindings}, with the commands of each finding. */
public final class Diagnose {
    private Diagnose() {}

    /**
     * The request.
     *
     * @param topic limits the findings to this topic
     * @param partition limits the findings to this partition of the topic
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Topic(Operation.DESCRIBE)
    public record Request(Optional<String> topic, @RejectNull OptionalInt partition)
            implements RpcRequest<Response> {
        public Request {
            Range.check(
                    partition.isEmpty() || topic.isPresent(),
                    "field 'partition' requires field 'topic'");
        }
    }

    /** The findings. */
    public record Response(@Default List<Diagnosis> diagnoses) implements RpcResponse {
        public Response {
            diagnoses = List.copyOf(diagnoses);
        }
    }
}
