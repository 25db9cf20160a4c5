package io.mlog.services.security;

import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.text.ShellWord;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The permissions that dead letters need: READ on the records' topic and WRITE on the dead-letter
 * topic. The user who configures them has both, so that workers need no WRITE.
 */
public final class DeadLetterAccess {
    private DeadLetterAccess() {}

    /**
     * Why the caller may not add a topic to a share group, with an audit line; empty if allowed. A
     * caller who can produce to that topic chooses the values that the group copies.
     */
    public static Optional<String> denialOfNewTopic(
            Caller caller, DeadLetterConfigs configs, String topic) {
        return configs.topic()
                .filter(target ->
                        configs.copiesRecords()
                                && caller.isGranted(Operation.WRITE, ResourceType.TOPIC, topic)
                                && !caller.check(Operation.WRITE, ResourceType.TOPIC, target))
                .map(target ->
                        "%s may add a topic that it produces to only with WRITE on the group's dead-letter topic %s. To allow it, run %s"
                                .formatted(
                                        caller.principal(),
                                        target,
                                        caller.aclCommand(Operation.WRITE, target)));
    }

    /**
     * Why the group may not write dead letters for records of the source topic; empty if allowed.
     *
     * @param audited false for a repeated attempt, which leaves no audit line
     */
    public static Optional<String> denialOfWrite(
            Callers callers,
            String group,
            DeadLetterConfigs configs,
            String source,
            boolean audited) {
        if (configs.copiedBy().isPresent()) {
            return Optional.of(
                    "link %s has copied the dead-letter configs, and no user has taken them over. Cut over, or set them again: mlog config --group=%s%s"
                            .formatted(
                                    configs.copiedBy().get(),
                                    ShellWord.of(group),
                                    setAgain(configs)));
        }
        for (String name : DeadLetterConfigs.NAMES) {
            Optional<String> denial =
                    configs.author(name)
                            .map(author -> callers.caller(author.user(), author.host()))
                            .flatMap(author ->
                                    lack(author, Operation.READ, source, audited)
                                            .or(() ->
                                                    lack(
                                                            author,
                                                            Operation.WRITE,
                                                            configs.topic().orElseThrow(),
                                                            audited)));
            if (denial.isPresent()) {
                return Optional.of(
                        "%s was set by %s, or set the config again as an administrator: mlog config --group=%s%s"
                                .formatted(
                                        name,
                                        denial.get(),
                                        ShellWord.of(group),
                                        setAgain(configs)));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> lack(
            Caller author, Operation operation, String topic, boolean audited) {
        boolean allowed =
                audited
                        ? author.check(operation, ResourceType.TOPIC, topic)
                        : author.may(operation, ResourceType.TOPIC, topic);
        return allowed
                ? Optional.empty()
                : Optional.of(
                        "%s, who is not allowed to %s topic %s. If the dead letters are intended, run %s"
                                .formatted(
                                        author.principal(),
                                        operation,
                                        topic,
                                        author.aclCommand(operation, topic)));
    }

    private static String setAgain(DeadLetterConfigs configs) {
        return DeadLetterConfigs.NAMES.stream()
                .filter(configs::isEnabled)
                .map(name -> " --set " + name + "=" + ShellWord.of(configs.value(name)))
                .collect(Collectors.joining());
    }
}
