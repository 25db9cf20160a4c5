package io.mlog.schemas.state;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A schema with its ID, and the versions that use it. Owned by the registry's thread. */
public final class StoredSchema {
    private final String context;
    private final int id;
    private final UUID guid;
    private final SchemaText content;
    private final Set<Version> versions = new LinkedHashSet<>();

    /** Computed by the first lookup that needs it. */
    @Nullable Fingerprint fingerprint;

    /** A schema that no version uses yet. */
    public StoredSchema(String context, int id, UUID guid, SchemaText content) {
        this.context = context;
        this.id = id;
        this.guid = guid;
        this.content = content;
    }

    public String context() {
        return context;
    }

    public int id() {
        return id;
    }

    public UUID guid() {
        return guid;
    }

    public SchemaText content() {
        return content;
    }

    /** Including soft-deleted ones. */
    public Set<Version> versions() {
        return Collections.unmodifiableSet(versions);
    }

    void add(Version version) {
        versions.add(version);
    }

    void remove(Version version) {
        versions.remove(version);
    }
}
