package io.mlog.tiering.restore;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The commands that restore users, ACLs, quotas and configs. Whatever the new cluster already has
 * is kept: the operator stays authenticated, and a repeated restore skips what is done.
 */
final class RestoredSettings {
    /** So many of the largest edits fit into a command. */
    private static final int EDITS_AT_ONCE = 200;

    private RestoredSettings() {}

    static List<MetadataCommand> access(AccessImage source, AccessImage target) {
        List<MetadataCommand> commands = new ArrayList<>();
        List<AccessEdit> edits = new ArrayList<>();
        for (AccessEdit edit : source.asEdits()) {
            if (isPresent(edit, target)) {
                continue;
            }
            if (edits.size() >= EDITS_AT_ONCE && !isSameUser(edits.getLast(), edit)) {
                commands.add(new MetadataCommand.ChangeAccess(edits, false));
                edits.clear();
            }
            edits.add(edit);
        }
        if (!edits.isEmpty()) {
            commands.add(new MetadataCommand.ChangeAccess(edits, false));
        }
        return commands;
    }

    private static boolean isPresent(AccessEdit edit, AccessImage target) {
        return switch (edit) {
            case AccessEdit.SetCredential set -> target.users().containsKey(set.user());
            case AccessEdit.AddAcl add -> target.acls().contains(add.acl());
            case AccessEdit.AddMember add -> target.members().contains(add.member());
            case AccessEdit.SetQuota set ->
                    target.quotas().getOrDefault(set.entity(), Map.of()).containsKey(set.key());
            case AccessEdit.RemoveAcl _,
                    AccessEdit.RemoveMember _,
                    AccessEdit.RemoveCredential _,
                    AccessEdit.RemoveQuota _ ->
                    false;
        };
    }

    /** A user who exists is skipped, so all of a user's credentials must arrive together. */
    private static boolean isSameUser(AccessEdit last, AccessEdit next) {
        return last instanceof AccessEdit.SetCredential one
                && next instanceof AccessEdit.SetCredential other
                && one.user().equals(other.user());
    }

    /**
     * The author of a dead-letter config is restored only with that config. The cluster's name is
     * not restored, because the source may still be running. A conflict with a copy of the source
     * does not concern the new cluster.
     */
    private static boolean isWanted(ConfigOwner owner, String name, MetadataImage target) {
        Optional<String> authored = DeadLetterConfigs.configOf(name);
        return !name.equals(ConfigOwner.CLUSTER_NAME)
                && !name.equals(ConfigOwner.STORE_CONTESTED)
                && !target.configs(owner).containsKey(authored.orElse(name));
    }

    static List<MetadataCommand> configs(
            Map<ConfigOwner, Map<String, String>> source, MetadataImage target) {
        List<MetadataCommand> commands = new ArrayList<>();
        new TreeMap<>(source)
                .forEach((owner, configs) -> {
                    List<ConfigEdit> edits = new ArrayList<>();
                    configs.forEach((name, value) -> {
                        if (isWanted(owner, name, target)) {
                            edits.add(new ConfigEdit.Put(name, value));
                        }
                    });
                    if (RestorePlan.isRestored(owner) && !edits.isEmpty()) {
                        commands.add(new MetadataCommand.SetConfigs(owner, false, edits));
                    }
                });
        return commands;
    }
}
