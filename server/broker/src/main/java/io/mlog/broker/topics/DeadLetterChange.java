package io.mlog.broker.topics;

import io.mlog.core.access.UserGroups;
import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Authorizes one change of a group's configs that concerns dead letters, and adds its authors.
 *
 * <p>The check here gives the user an immediate error. The partitions' leaders check the authors
 * again before each write, which covers later topics and an outdated image.
 */
final class DeadLetterChange {
    private static final String ALL_TOPICS = "*";

    private final Caller caller;
    private final SetConfigs command;
    private final DeadLetterConfigs before;
    private final DeadLetterConfigs after;

    /** The dead-letter configs that the command sets or resets. */
    private final List<String> edited;

    private record Need(Operation operation, String topic) {}

    DeadLetterChange(
            Caller caller, SetConfigs command, MetadataImage image, Map<String, String> after) {
        this.caller = caller;
        this.command = command;
        this.before = new DeadLetterConfigs(image.configs(command.owner()));
        this.after = new DeadLetterConfigs(after);
        this.edited = editedBy(command);
    }

    /** The command to submit. Fails with TOPIC_AUTHORIZATION_FAILED, or as the lookup does. */
    CompletableFuture<SetConfigs> authorize(
            Function<String, CompletableFuture<Set<String>>> topicsOfGroup) {
        if (edited.stream().noneMatch(after::isEnabled)) {
            return CompletableFuture.completedFuture(withAuthor(command, Optional.empty()));
        }
        // An administrator can grant any permission, so the config outlasts that user's ACLs.
        if (caller.isGrantedOnCluster(Operation.ALTER)
                && caller.isGranted(Operation.READ, ResourceType.TOPIC, ALL_TOPICS)) {
            return CompletableFuture.completedFuture(Set.<String>of())
                    .thenApply(topics -> checked(topics, Optional.empty()));
        }
        var author =
                new DeadLetterConfigs.Author(
                        new UserGroups(caller.principal(), caller.groups()), caller.host());
        return topicsOfGroup
                .apply(command.owner().name())
                .thenApply(topics -> checked(topics, Optional.of(author)));
    }

    private SetConfigs checked(Set<String> topics, Optional<DeadLetterConfigs.Author> author) {
        List<Need> needs = new ArrayList<>();
        after.topic().ifPresent(topic -> needs.add(new Need(Operation.WRITE, topic)));
        topics.stream().sorted().forEach(topic -> needs.add(new Need(Operation.READ, topic)));
        // Tools send configs again that they do not change, and AlterConfigs always has all of
        // them.
        boolean unchanged =
                before.copiedBy().isEmpty()
                        && edited.stream()
                                .filter(after::isEnabled)
                                .allMatch(name -> after.value(name).equals(before.value(name)));
        for (Need need : needs) {
            if (unchanged && !caller.isGranted(need.operation, ResourceType.TOPIC, need.topic)) {
                return withAuthor(withoutUnchanged(), Optional.empty());
            }
            if (!caller.check(need.operation, ResourceType.TOPIC, need.topic)) {
                throw denial(need);
            }
        }
        return withAuthor(command, author);
    }

    private MlogException denial(Need need) {
        String topic = need.topic;
        String what;
        if (need.operation == Operation.WRITE) {
            what = "the dead-letter topic " + topic;

        } else if (caller.sees(topic)) {
            what = "the group's topic " + topic;
        } else {
            what = "a topic of the group, which the audit log names";
            topic = "TOPIC";
        }
        return new MlogException(
                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                "to configure the dead letters of group %s, %s needs %s on %s. To allow it, run %s"
                        .formatted(
                                command.owner().name(),
                                caller.principal(),
                                need.operation,
                                what,
                                caller.aclCommand(need.operation, topic)));
    }

    /** Setting them again could undo a concurrent change, which the caller is not allowed to do. */
    private SetConfigs withoutUnchanged() {
        List<ConfigEdit> edits = new ArrayList<>(command.edits());
        edits.removeIf(edit -> edited.contains(edit.name()) && after.isEnabled(edit.name()));
        if (command.replace()) {
            DeadLetterConfigs.withoutAuthors(before.stored()).keySet().stream()
                    .filter(name -> !after.stored().containsKey(name))
                    .forEach(name -> edits.add(new ConfigEdit.Reset(name)));
        }
        return new SetConfigs(command.owner(), false, edits);
    }

    private SetConfigs withAuthor(SetConfigs change, Optional<DeadLetterConfigs.Author> author) {
        List<ConfigEdit> edits = new ArrayList<>(change.edits());
        for (String name : editedBy(change)) {
            String entry = DeadLetterConfigs.authorEntry(name);
            edits.add(
                    author.isPresent() && after.isEnabled(name)
                            ? new ConfigEdit.Put(entry, author.get().text())
                            : new ConfigEdit.Reset(entry));
        }
        return new SetConfigs(change.owner(), change.replace(), edits);
    }

    private static List<String> editedBy(SetConfigs change) {
        return change.edits().stream()
                .map(ConfigEdit::name)
                .filter(DeadLetterConfigs.NAMES::contains)
                .distinct()
                .toList();
    }
}
