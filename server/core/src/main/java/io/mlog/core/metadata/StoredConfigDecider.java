package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.MetadataRecord.ConfigsReplaced;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides changes of the configs that brokers and groups have. Which names and values there are is
 * known to those who act on them, so that a new one needs no new level.
 */
final class StoredConfigDecider {
    private StoredConfigDecider() {}

    static Decision change(MetadataImage image, SetConfigs command) {
        LevelDecider.require(image, MetadataLevel.CONFIGS_OF_OTHERS);
        ConfigOwner owner = command.owner();
        requireOwner(image, owner);
        Map<String, String> before = image.configs(owner);
        Map<String, String> after = new TreeMap<>(command.replace() ? Map.of() : before);
        command.edits().forEach(edit -> apply(edit, after, image.level()));
        requireRoom(image, owner, after);
        if (after.equals(before)) {
            return Decision.accept(List.of());
        }
        ConfigsReplaced change = new ConfigsReplaced(owner, after);
        if (owner.kind() == ConfigOwner.Kind.BROKER) {
            DeletionProtection.checkSettings(image, change);
        }
        return Decision.accept(
                owner.equals(ConfigOwner.ALL_BROKERS)
                        ? DefaultsDecider.withEffects(image, change)
                        : List.of(change));
    }

    private static void apply(ConfigEdit edit, Map<String, String> configs, int level) {
        bounded("config name", edit.name(), MetadataLimits.NAME_LENGTH);
        switch (edit) {
            case ConfigEdit.Put(var name, var value) -> {
                int maxLength =
                        level >= MetadataLevel.GROUPS_AND_ROLES
                                        && DeadLetterConfigs.configOf(name).isPresent()
                                ? MetadataLimits.AUTHOR_LENGTH
                                : MetadataLimits.CONFIG_VALUE_LENGTH;
                if (value.length() > maxLength) {
                    throw invalid(
                            "the value of %s has %d characters; the limit is %d"
                                    .formatted(name, value.length(), maxLength));
                }
                configs.put(name, value);
            }
            case ConfigEdit.Reset(var name) -> configs.remove(name);
            case ConfigEdit.Append(var name, var _) -> throw notAList(name);
            case ConfigEdit.Subtract(var name, var _) -> throw notAList(name);
        }
    }

    private static void requireOwner(MetadataImage image, ConfigOwner owner) {
        if (owner.equals(ConfigOwner.ALL_BROKERS)) {
            return;
        }
        switch (owner.kind()) {
            case BROKER -> {
                if (image.brokers().keySet().stream()
                        .map(ConfigOwner::broker)
                        .noneMatch(owner::equals)) {
                    throw invalid(
                            "broker '%s' does not exist; the registered brokers are %s"
                                    .formatted(
                                            owner.name(), new TreeMap<>(image.brokers()).keySet()));
                }
            }
            case GROUP -> bounded("group id", owner.name(), MetadataLimits.NAME_LENGTH);
        }
    }

    private static void requireRoom(
            MetadataImage image, ConfigOwner owner, Map<String, String> configs) {
        if (configs.size() > MetadataLimits.CONFIGS_OF_OWNER) {
            throw invalid(
                    "'%s' would have %d configs; the limit is %d"
                            .formatted(
                                    owner.name(), configs.size(), MetadataLimits.CONFIGS_OF_OWNER));
        }
        if (!configs.isEmpty()
                && !image.configs().containsKey(owner)
                && image.configs().size() >= MetadataLimits.CONFIG_OWNERS) {
            throw invalid(
                    "%d brokers and groups have their own configs, which is the limit: delete the configs of groups that no longer exist"
                            .formatted(image.configs().size()));
        }
    }

    private static void bounded(String what, String text, int most) {
        if (text.isEmpty() || text.length() > most) {
            throw invalid(
                    "the %s has %d characters; it must have 1 to %d"
                            .formatted(what, text.length(), most));
        }
    }

    private static MlogException notAList(String name) {
        return invalid(
                "%s is not a list: it can be set or deleted, not appended to or subtracted from"
                        .formatted(name));
    }

    private static MlogException invalid(String reason) {
        return new MlogException(ErrorCode.INVALID_CONFIG, reason);
    }
}
