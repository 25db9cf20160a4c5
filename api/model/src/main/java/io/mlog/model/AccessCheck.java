package io.mlog.model;

/**
 * The permissions of a request's sender. Each {@code require} method throws the {@link
 * MlogException} that the sender gets instead of a response.
 *
 * <p>Internal: only the broker implements this interface.
 */
public interface AccessCheck {
    /** Requires an operation on a named resource. */
    void require(Operation operation, ResourceType type, String name);

    /** Requires an operation on the cluster. */
    void requireCluster(Operation operation);

    /** Requires an operation on the cluster, or else on the topic. */
    void requireClusterOrTopic(Operation operation, String topic);

    /** Requires the permission to write to some topic. */
    void requireProducer();

    /**
     * Requires the permission to change other users, roles and ACLs.
     *
     * @param action what the sender attempts, such as {@code restore a backup}
     */
    void requireAccessAdmin(String action);

    /** Returns whether the ACLs grant an operation on the cluster, without an audit line. */
    boolean isGrantedOnCluster(Operation operation);
}
