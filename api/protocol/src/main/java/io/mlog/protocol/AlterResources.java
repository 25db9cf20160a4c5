package io.mlog.protocol;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Makes or validates up to 1,000 independent changes, in any order. Each change needs the same
 * permissions as the request of the same name.
 */
public final class AlterResources {
    /** Most changes in one request. */
    public static final int MAX_CHANGES = 1000;

    private AlterResources() {}

    /** What a change does. */
    public enum Action {
        CREATE_TOPIC,
        ALTER_TOPIC,
        DELETE_TOPIC,
        ALTER_CONFIGS,
        ALTER_QUOTA,
        ALTER_ACLS,
        REQUIRE;

        @Codec
        static void write(JsonWriter out, Action value) throws IOException {
            out.value(value.name());
        }

        @Codec
        static Action read(JsonReader in) throws IOException {
            return in.oneOf(values(), Action::name);
        }
    }

    /**
     * The request.
     *
     * @param validateOnly whether to only check each change against the current state
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.Nothing("The services check each change.")
    public record Request(List<Change> changes, @OmitDefault boolean validateOnly)
            implements RpcRequest<Response> {
        public Request {
            Range.check(
                    changes.size() <= MAX_CHANGES,
                    "field 'changes' has more than " + MAX_CHANGES + " elements");
            changes = List.copyOf(changes);
        }
    }

    /**
     * One change. Fields that its action does not use are ignored.
     *
     * @param action {@code CREATE_TOPIC}, {@code ALTER_TOPIC}, {@code DELETE_TOPIC}, {@code
     *     ALTER_CONFIGS}, {@code ALTER_QUOTA} or {@code ALTER_ACLS}; {@code REQUIRE} only checks
     *     that the client may perform {@code operation} on a topic
     * @param name the topic, or the group for {@code ALTER_CONFIGS}; empty for the cluster
     * @param configs configs or quotas by name; no value (null in JSON) removes one
     */
    public record Change(
            Action action,
            @Default String name,
            @Between(min = 1) OptionalInt partitions,
            @Between(min = 1) OptionalInt replicas,
            @Default Map<String, Optional<String>> configs,
            Optional<QuotaEntity> entity,
            @OmitDefault List<Acl> add,
            @OmitDefault List<Acl> remove,
            Optional<Operation> operation) {
        public Change {
            Range.check(
                    action != Action.ALTER_QUOTA || entity.isPresent(),
                    "field 'entity' is missing");
            Range.check(
                    action != Action.REQUIRE || operation.isPresent(),
                    "field 'operation' is missing");
            configs = Map.copyOf(configs);
            add = List.copyOf(add);
            remove = List.copyOf(remove);
        }

        /** A change that needs only a name and configs. */
        public static Change of(Action action, String name, Map<String, Optional<String>> configs) {
            return ofTopic(action, name, OptionalInt.empty(), OptionalInt.empty(), configs);
        }

        /** Creates or alters a topic. */
        public static Change ofTopic(
                Action action,
                String name,
                OptionalInt partitions,
                OptionalInt replicas,
                Map<String, Optional<String>> configs) {
            return new Change(
                    action,
                    name,
                    partitions,
                    replicas,
                    configs,
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    Optional.empty());
        }

        /** Sets and removes quotas. */
        public static Change ofQuota(QuotaEntity entity, Map<String, Optional<String>> quotas) {
            return new Change(
                    Action.ALTER_QUOTA,
                    "",
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    quotas,
                    Optional.of(entity),
                    List.of(),
                    List.of(),
                    Optional.empty());
        }

        /** Removes and adds ACLs atomically. */
        public static Change ofAcls(List<Acl> add, List<Acl> remove) {
            return new Change(
                    Action.ALTER_ACLS,
                    "",
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    Map.of(),
                    Optional.empty(),
                    add,
                    remove,
                    Optional.empty());
        }

        /** Checks a permission on a topic, or on the cluster if the name is empty. */
        public static Change require(Operation operation, String topic) {
            return new Change(
                    Action.REQUIRE,
                    topic,
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    Map.of(),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    Optional.of(operation));
        }
    }

    /** All changes without a failure have been made, or are valid. */
    public record Response(List<Failure> failures) implements RpcResponse {
        public Response {
            failures = List.copyOf(failures);
        }
    }

    /**
     * The error of one change.
     *
     * @param index the change's position in the request, from 0
     */
    public record Failure(int index, String code, String message) {}
}
