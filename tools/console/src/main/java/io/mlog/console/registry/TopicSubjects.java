package io.mlog.console.registry;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.Optional;

/**
 * Finds a topic's subjects as the broker does: by its name, and then by its former name. Blocks.
 */
public final class TopicSubjects {
    private TopicSubjects() {}

    /**
     * The latest version of the topic's subject.
     *
     * @param suffix {@code -key} or {@code -value}
     */
    public static Optional<SubjectVersion> latest(AdminClient admin, String topic, String suffix) {
        Registry registry = new Registry(admin.schemas());
        return registry.latest(topic + suffix)
                .or(() ->
                        subjectTopic(admin, topic)
                                .flatMap(other -> registry.latest(other + suffix)));
    }

    private static Optional<String> subjectTopic(AdminClient admin, String topic) {
        try {
            return admin.describeTopic(topic).configs().stream()
                    .filter(config -> config.name().equals("schema.subject.topic"))
                    .map(config -> config.value().orElse("").trim())
                    .filter(value -> !value.isEmpty())
                    .findAny();
        } catch (MlogException failure) {
            if (failure.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                    || failure.code() == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
                return Optional.empty();
            }
            throw failure;
        }
    }
}
