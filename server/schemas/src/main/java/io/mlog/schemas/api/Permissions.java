package io.mlog.schemas.api;

import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.schemas.state.Version;
import io.mlog.services.security.Caller;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one caller may do. Kafka has no ACLs for subjects, so those of the subject's topic apply.
 * One use; the state must not change meanwhile.
 */
public final class Permissions {
    private final RegistryState state;
    private final Caller caller;
    private @Nullable Set<StoredSchema> referenced;

    public Permissions(RegistryState state, Caller caller) {
        this.state = state;
        this.caller = caller;
    }

    boolean may(Operation operation, Subject subject) {
        return subject.isWholeContext()
                ? caller.may(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
                : caller.may(operation, ResourceType.TOPIC, subject.topic());
    }

    /** What the ACLs say, also while they are on trial. */
    public boolean isGranted(Operation operation, Subject subject) {
        return subject.isWholeContext()
                ? caller.isGrantedOnCluster(operation)
                : caller.isGranted(operation, ResourceType.TOPIC, subject.topic());
    }

    /** The same for a registration; see {@link #requireTopicThatAccepts}. */
    public boolean isGrantedNewVersion(Subject subject, Predicate<String> topics) {
        return isGranted(Operation.WRITE, subject)
                && topicThatAccepts(subject).filter(topics).stream()
                        .allMatch(topic ->
                                caller.isGranted(Operation.WRITE, ResourceType.TOPIC, topic));
    }

    /** The settings of a whole context count as the cluster's. */
    void require(Operation operation, Subject subject) {
        try {
            if (subject.isWholeContext()) {
                caller.requireCluster(operation);
            } else {
                caller.require(operation, ResourceType.TOPIC, subject.topic());
            }
        } catch (MlogException denied) {
            throw new RegistryException(Code.FORBIDDEN, denied.reason());
        }
    }

    /**
     * A topic's validation also accepts the subjects TOPIC-NAME, so a new version in such a subject
     * needs WRITE on that topic.
     *
     * @param topics whether a topic exists
     */
    void requireTopicThatAccepts(Subject subject, Predicate<String> topics) {
        String topic = topicThatAccepts(subject).filter(topics).orElse(null);
        if (topic != null && !caller.check(Operation.WRITE, ResourceType.TOPIC, topic)) {
            throw new RegistryException(
                    Code.FORBIDDEN,
                    "the subject '%s' holds schemas for the topic %s (TopicRecordNameStrategy), which %s is not allowed to WRITE: use the subject '%1$s-value', or an administrator can run %s"
                            .formatted(
                                    subject,
                                    topic,
                                    caller.principal(),
                                    caller.aclCommand(Operation.WRITE, topic)));
        }
    }

    /** The topic whose validation accepts the subject's schemas. It need not exist. */
    public static Optional<String> topicThatAccepts(Subject subject) {
        String name = subject.name();
        return Optional.of(name.substring(0, Math.max(0, name.lastIndexOf('-'))))
                .filter(subject::isForValuesOf);
    }

    /** A caller that may read a schema may also read its references. */
    public boolean sees(StoredSchema schema) {
        return seesASubjectOf(schema) || referenced().contains(schema);
    }

    /** Does not name a subject, which the caller may not know either. */
    public void requireSight(StoredSchema schema) {
        if (!sees(schema)) {
            caller.refused(
                    Operation.DESCRIBE,
                    ResourceType.TOPIC,
                    schema.versions().iterator().next().subject().topic());
            throw new RegistryException(
                    Code.FORBIDDEN,
                    "%s is not allowed to DESCRIBE a topic whose subject has schema %d; an administrator can add an ACL for that"
                            .formatted(caller.principal(), schema.id()));
        }
    }

    /** Requires DESCRIBE, unless a visible schema references exactly this version. */
    void requireSight(Subject subject, int version) {
        boolean isReferenced =
                !may(Operation.DESCRIBE, subject)
                        && state.version(subject, version)
                                .filter(each -> referenced().contains(each.schema()))
                                .isPresent();
        if (!isReferenced) {
            require(Operation.DESCRIBE, subject);
        }
    }

    private boolean seesASubjectOf(StoredSchema schema) {
        return schema.versions().stream().anyMatch(each -> may(Operation.DESCRIBE, each.subject()));
    }

    private Set<StoredSchema> referenced() {
        if (referenced == null) {
            referenced = new HashSet<>();
            Deque<StoredSchema> open =
                    state.schemas()
                            .filter(each -> each.hasReferences() && seesASubjectOf(each))
                            .collect(Collectors.toCollection(ArrayDeque::new));
            while (!open.isEmpty()) {
                for (Version target : state.referencedBy(open.remove())) {
                    if (referenced.add(target.schema())) {
                        open.add(target.schema());
                    }
                }
            }
        }
        return referenced;
    }
}
