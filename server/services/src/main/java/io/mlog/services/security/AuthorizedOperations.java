package io.mlog.services.security;

import static io.mlog.model.Operation.ALTER;
import static io.mlog.model.Operation.ALTER_CONFIGS;
import static io.mlog.model.Operation.CLUSTER_ACTION;
import static io.mlog.model.Operation.CREATE;
import static io.mlog.model.Operation.DELETE;
import static io.mlog.model.Operation.DESCRIBE;
import static io.mlog.model.Operation.DESCRIBE_CONFIGS;
import static io.mlog.model.Operation.IDEMPOTENT_WRITE;
import static io.mlog.model.Operation.READ;
import static io.mlog.model.Operation.WRITE;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.List;

/** What a caller may do with a thing, as one bit for each of Kafka's numbers of operations. */
public final class AuthorizedOperations {
    /** Not asked for. */
    public static final int NOT_TOLD = Integer.MIN_VALUE;

    private static final List<Operation> OF_CLUSTER =
            List.of(
                    CREATE,
                    ALTER,
                    DESCRIBE,
                    CLUSTER_ACTION,
                    DESCRIBE_CONFIGS,
                    ALTER_CONFIGS,
                    IDEMPOTENT_WRITE);
    private static final List<Operation> OF_TOPIC =
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<Operation> OF_GROUP =
            List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

    private AuthorizedOperations() {}

    public static int onCluster(Caller caller) {
        return bits(caller, OF_CLUSTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    public static int onTopic(Caller caller, String topic) {
        return bits(caller, OF_TOPIC, ResourceType.TOPIC, topic);
    }

    public static int onGroup(Caller caller, String group) {
        return bits(caller, OF_GROUP, ResourceType.GROUP, group);
    }

    private static int bits(Caller caller, List<Operation> all, ResourceType type, String name) {
        return all.stream()
                .filter(each -> caller.may(each, type, name))
                .mapToInt(each -> 1 << each.kafkaCode())
                .sum();
    }
}
