package io.mlog.cli.apply;

import io.mlog.model.Acl;
import io.mlog.model.QuotaEntity;
import io.mlog.model.ResourceType;
import java.util.List;

/** The names that a file owns, or that an export includes. The empty prefix covers everything. */
record Prefixes(List<String> all) {
    boolean cover(String name) {
        return all.stream().anyMatch(name::startsWith);
    }

    boolean cover(Acl acl) {
        return acl.resourceType() == ResourceType.CLUSTER ? coverCluster() : cover(acl.name());
    }

    boolean cover(QuotaEntity entity) {
        return cover(entity.user().or(entity::clientId).orElseThrow());
    }

    /** Whether they cover what has no name, such as the settings. */
    boolean coverCluster() {
        return all.contains("");
    }
}
