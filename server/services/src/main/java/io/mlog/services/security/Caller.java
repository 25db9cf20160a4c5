package io.mlog.services.security;

import io.mlog.model.AccessCheck;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.services.text.ShellWord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Whose request this is, and what they may do by the ACLs of this moment. Any thread; never blocks.
 *
 * <p>What a request names is {@link #check checked} or {@link #require required}, which leaves an
 * audit line when it is not granted. Lists are filtered by {@link #may}, which leaves none.
 */
public interface Caller extends AccessCheck {
    /** The broker itself: may do everything, and leaves no audit line. */
    Caller UNRESTRICTED =
            new Caller() {
                @Override
                public String principal() {
                    return Principals.ANONYMOUS;
                }

                @Override
                public boolean isGranted(Operation operation, ResourceType type, String name) {
                    return true;
                }

                @Override
                public boolean isGrantedSomeTopic() {
                    return true;
                }

                @Override
                public boolean isOnTrial(Operation operation) {
                    return false;
                }

                @Override
                public void refused(Operation operation, ResourceType type, String name) {}

                @Override
                public void changed(String what, String onWhat) {}
            };

    /** Such as {@code User:alice}. */
    String principal();

    /**
     * The groups of the caller's token, as {@code Group:NAME}. Whatever passes the principal on
     * must pass these too.
     */
    default List<String> groups() {
        return List.of();
    }

    /** What the rules say, also while they are only on trial. */
    boolean isGranted(Operation operation, ResourceType type, String name);

    /** As {@link #isGranted}, but an ACL with a wildcard or a prefix is not enough. */
    default boolean isGrantedByName(Operation operation, ResourceType type, String name) {
        return isGranted(operation, type, name);
    }

    /** Whether the caller may write a transaction marker without being a broker. */
    default boolean isGrantedMarkerAsOperator(boolean commit) {
        return isGrantedOnCluster(Operation.ALTER);
    }

    /** The IP address that the ACLs are matched against; empty if it is unknown. */
    default String host() {
        return "";
    }

    /**
     * The topic to which {@link io.mlog.services.topics.RegistryAccess} applies; null while the
     * registry is off.
     */
    default @Nullable String schemasTopic() {
        return null;
    }

    /** Whether the rules leave any topic to write to. */
    boolean isGrantedSomeTopic();

    /** Whether the rules leave any topic for this operation. */
    default boolean isGrantedOnSomeTopic(Operation operation) {
        return isGranted(operation, ResourceType.TOPIC, Acl.ANY);
    }

    /** Whether the operation is done also where it is not granted. */
    boolean isOnTrial(Operation operation);

    /** Writes the audit line of an operation that is not granted. */
    void refused(Operation operation, ResourceType type, String name);

    /** Writes the audit line of a change, such as {@code create} of {@code topic orders}. */
    void changed(String what, String onWhat);

    /** Whether the operation is to be done. */
    default boolean may(Operation operation, ResourceType type, String name) {
        return isOnTrial(operation) || isGranted(operation, type, name);
    }

    /** Whether the caller may know of this topic. */
    default boolean sees(String topic) {
        return may(Operation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    /** Whether this group belongs into the caller's list of all groups. */
    default boolean seesGroup(String group) {
        return isGrantedOnCluster(Operation.DESCRIBE)
                || may(Operation.DESCRIBE, ResourceType.GROUP, group);
    }

    /** As {@link #may}, with an audit line for what is not granted. */
    default boolean check(Operation operation, ResourceType type, String name) {
        if (isGranted(operation, type, name)) {
            return true;
        }
        refused(operation, type, name);
        return isOnTrial(operation);
    }

    /** As {@link #check}, and throws the {@link #refusal} for a no. */
    @Override
    default void require(Operation operation, ResourceType type, String name) {
        if (!check(operation, type, name)) {
            throw refusal(operation, type, name);
        }
    }

    /** {@link #isGranted} on the cluster. */
    @Override
    default boolean isGrantedOnCluster(Operation operation) {
        return isGranted(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /** {@link #check} on the cluster. */
    default boolean checkCluster(Operation operation) {
        return check(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /** {@link #require} on the cluster. */
    @Override
    default void requireCluster(Operation operation) {
        require(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /** Whether {@link #requireAccessAdmin} succeeds. Leaves no audit line. */
    default boolean isAccessAdmin() {
        return may(Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /**
     * Throws unless the caller may change other users, roles and ACLs. Where no ACL protects the
     * cluster, a broker with authentication reserves that for super users.
     *
     * @param action what the caller attempts, such as {@code restore a backup}
     */
    @Override
    default void requireAccessAdmin(String action) {
        requireCluster(Operation.ALTER);
    }

    /** Creating and deleting a topic can be granted on it, or on the cluster for all. */
    @Override
    default void requireClusterOrTopic(Operation operation, String topic) {
        if (!isGrantedOnCluster(operation)) {
            require(operation, ResourceType.TOPIC, topic);
        }
    }

    /** A producer id is for whoever may write to some topic. */
    @Override
    default void requireProducer() {
        if (!isGrantedSomeTopic()) {
            requireCluster(Operation.IDEMPOTENT_WRITE);
        }
    }

    /** What the caller is told instead. */
    default MlogException refusal(Operation operation, ResourceType type, String name) {
        return new MlogException(
                type.refusal(),
                "%s is not allowed to %s %s; %s"
                        .formatted(
                                principal(),
                                operation,
                                resource(type, name),
                                explainDenial(operation, type, name)));
    }

    /** The second part of a {@link #refusal}. */
    default String explainDenial(Operation operation, ResourceType type, String name) {
        return "an administrator can add an ACL for that";
    }

    /** The command that grants the caller an operation on a topic. */
    default String aclCommand(Operation operation, String topic) {
        return "mlog acl add --user %s --operation %s --topic %s"
                .formatted(
                        ShellWord.of(Principals.userOf(principal())),
                        operation,
                        ShellWord.of(topic));
    }

    /** The same future, after a success has left its audit line. */
    default <T> CompletableFuture<T> audited(
            String what, String onWhat, CompletableFuture<T> change) {
        return change.whenComplete((done, failure) -> {
            if (failure == null) {
                changed(what, onWhat);
            } else if (MlogException.causeOf(failure) instanceof MlogException refusal
                    && refusal.code() == ErrorCode.REQUEST_TIMED_OUT) {
                changed(what + " (outcome unknown)", onWhat);
            }
        });
    }

    /** A resource in messages and audit lines, such as {@code topic orders}. */
    static String resource(ResourceType type, String name) {
        return switch (type) {
            case TOPIC -> "topic " + name;
            case GROUP -> "group " + name;
            case CLUSTER -> "cluster";
            case TRANSACTIONAL_ID -> "transactional id " + name;
        };
    }
}
