package io.mlog.schemas.api;

import io.mlog.schemas.state.Footprint;
import io.mlog.schemas.state.LogKey;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.StoredSchema;
import io.mlog.schemas.state.Subject;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Decides whether the registry may grow. Above each limit, authenticated users share a reserve; see
 * {@link UserParts}. Owned by the registry's thread.
 */
public final class Capacity {
    private static final int RESERVE_DIVISOR = 8;

    /** Of those that have a schema. */
    private static final int MAX_CONTEXTS = 500;

    private static final int RESERVED_CONTEXTS = 10;

    private final UserParts byteParts = new UserParts();
    private final UserParts contextParts = new UserParts();
    private final RegistryState state;
    private final MemoryBudget memory;
    private volatile long used;

    public Capacity(RegistryState state, MemoryBudget memory) {
        this.state = state;
        this.memory = memory;
    }

    /** Must be called after records were applied to the state. */
    public void stateChanged() {
        used = state.heapBytes();
    }

    /** Any thread. */
    public long indexBytes() {
        return used;
    }

    /** 1 at the limit. Any thread. */
    public double fullness() {
        return (double) used / limitBytes();
    }

    /** Throws unless the user may add the version. Returns what must run once it is stored. */
    Runnable admitVersion(String principal, LogKey key, StoredSchema schema) {
        int id = schema.id();
        Runnable context = admitContext(principal, schema.context());
        Runnable bytes =
                admit(
                        principal,
                        schema.versions().isEmpty() ? "the new schema" : "the new version",
                        List.of(key, id),
                        state.growth(key.subject(), schema),
                        () -> state.remainderOf(key, id));
        return () -> {
            context.run();
            bytes.run();
        };
    }

    /** The same for a config or a mode. */
    Runnable admitSetting(String principal, LogKey key, String json) {
        LongSupplier present =
                () ->
                        state.setting(key)
                                .map(stored -> Footprint.ofSetting(key.subject(), stored))
                                .orElse(0L);
        return admit(
                principal,
                "the setting",
                key,
                Footprint.ofSetting(key.subject(), json) - present.getAsLong(),
                present);
    }

    private Runnable admit(
            String principal, String what, Object item, long bytes, LongSupplier remainder) {
        long limit = limitBytes();
        long free = limit - used;
        if (state.isPartial()
                || (bytes > free
                        && !byteParts.admits(principal, bytes, free + limit / RESERVE_DIVISOR))) {
            throw rejection(principal, MemoryBudget.rejection(MemoryKind.SCHEMAS, what, limit));
        }
        return bytes <= free
                ? byteParts::dropClaims
                : () -> byteParts.claim(principal, item, bytes, remainder);
    }

    private Runnable admitContext(String principal, String context) {
        if (context.equals(Subject.DEFAULT_CONTEXT) || state.contexts().contains(context)) {
            return () -> {};
        }
        int free = MAX_CONTEXTS - state.contexts().size();
        if (free <= 0 && !contextParts.admits(principal, 1, (long) free + RESERVED_CONTEXTS)) {
            throw rejection(
                    principal,
                    "the registry has reached its limit of %d contexts: use one of them, or permanently delete all subjects of one"
                            .formatted(MAX_CONTEXTS));
        }
        return free > 0
                ? contextParts::dropClaims
                : () ->
                        contextParts.claim(
                                principal,
                                context,
                                1,
                                () -> state.contexts().contains(context) ? 1 : 0);
    }

    private static RegistryException rejection(String principal, String message) {
        return new RegistryException(Code.TOO_LARGE, UserParts.rejection(principal, message));
    }

    private long limitBytes() {
        return memory.admissionBytes(MemoryKind.SCHEMAS);
    }
}
