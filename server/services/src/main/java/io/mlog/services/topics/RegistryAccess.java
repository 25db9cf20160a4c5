package io.mlog.services.topics;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.Caller;
import java.util.List;

/**
 * The permissions for the schema registry's topic and group. An ACL for all topics is meant for the
 * topics of applications, so it gives no control of the registry.
 */
public final class RegistryAccess {
    /** The group in which Confluent's registry and Karapace elect their writer, by default. */
    public static final String GROUP = "schema-registry";

    /** The protocol type of their members. */
    public static final String PROTOCOL_TYPE = "sr";

    private RegistryAccess() {}

    /** The topic whose ACLs apply to a subject, whose name is given without its context. */
    public static String topicOf(String subject) {
        for (String suffix : List.of("-value", "-key")) {
            if (subject.endsWith(suffix) && subject.length() > suffix.length()) {
                return subject.substring(0, subject.length() - suffix.length());
            }
        }
        return subject;
    }

    /** Whether the caller may write any record to the registry's topic. */
    public static boolean controls(Caller caller, String topic) {
        return caller.isGrantedByName(Operation.WRITE, ResourceType.TOPIC, topic);
    }

    /** A registry in the group stops mlog's own changes, so it must be able to write the topic. */
    public static boolean allowsJoin(Caller caller, String group, String protocolType) {
        String topic = caller.schemasTopic();
        return topic == null
                || !(GROUP.equals(group) && PROTOCOL_TYPE.equals(protocolType))
                || caller.check(Operation.WRITE, ResourceType.TOPIC, topic);
    }

    /** Whether the topic would take the registry's name, but could not store its schemas. */
    static boolean isUnusable(Caller caller, NewTopic topic) {
        return topic.name().equals(caller.schemasTopic())
                && !((topic.partitions() == 1 || topic.assignments().size() == 1)
                        && "compact".equals(topic.configs().get("cleanup.policy")));
    }

    /** Throws if the topic {@link #isUnusable}, unless the caller controls the registry. */
    static void requireUsable(Caller caller, NewTopic topic) {
        if (isUnusable(caller, topic)) {
            requireControl(
                    caller,
                    topic.name(),
                    "create the topic without specifying one partition and cleanup.policy=compact");
        }
    }

    /**
     * As {@link Caller#require}, for {@link #controls}.
     *
     * @param action such as {@code replace schema ID 1}
     */
    public static void requireControl(Caller caller, String topic, String action) {
        if (controls(caller, topic)) {
            return;
        }
        caller.refused(Operation.WRITE, ResourceType.TOPIC, topic);
        if (!caller.isOnTrial(Operation.WRITE)) {
            throw new MlogException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "%s stores the schema registry, and %s is not allowed to %s; an administrator can add an ACL with the topic's exact name: %s"
                            .formatted(
                                    topic,
                                    caller.principal(),
                                    action,
                                    caller.aclCommand(Operation.WRITE, topic)));
        }
    }
}
