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
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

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
    private final BooleanSupplier allowsLegacyBrokers;
    private volatile Footprint used = Footprint.NONE;

    public Capacity(RegistryState state, MemoryBudget memory, BooleanSupplier allowsLegacyBrokers) {
        this.state = state;
        this.memory = memory;
        this.allowsLegacyBrokers = allowsLegacyBrokers;
    }

    /** Must be called after records were applied to the state. */
    public void stateChanged() {
        used = state.footprint();
    }

    /** Any thread. */
    public long indexBytes() {
        return used.indexBytes();
    }

    /** 1 at the limit. Any thread. */
    public double fullness() {
        return (double) counted(used) / limitBytes();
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
        Supplier<Footprint> present =
                () ->
                        state.setting(key)
                                .map(stored -> Footprint.ofSetting(key.subject(), stored))
                                .orElse(Footprint.NONE);
        return admit(
                principal,
                "the setting",
                key,
                Footprint.ofSetting(key.subject(), json).minus(present.get()),
                present);
    }

    private Runnable admit(
            String principal,
            String what,
            Object item,
            Footprint growth,
            Supplier<Footprint> remainder) {
        long limit = limitBytes();
        long bytes = counted(growth);
        long free = limit - counted(used);
        if (state.isPartial()
                || (bytes > free
                        && !byteParts.admits(principal, bytes, free + limit / RESERVE_DIVISOR))) {
            throw rejection(
                    principal,
                    MemoryBudget.rejection(MemoryKind.SCHEMAS, what, limit)
                            + (allowsLegacyBrokers.getAsBoolean()
                                    ? "; the texts of schemas count until the cluster is at metadata version 11"
                                    : ""));
        }
        return bytes <= free
                ? byteParts::dropClaims
                : () -> byteParts.claim(principal, item, bytes, () -> counted(remainder.get()));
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

    private long counted(Footprint footprint) {
        return allowsLegacyBrokers.getAsBoolean()
                ? footprint.legacyBytes()
                : footprint.indexBytes();
    }

    /** Legacy brokers need half of the share for parsed schemas. */
    private long limitBytes() {
        return memory.admissionBytes(MemoryKind.SCHEMAS)
                / (allowsLegacyBrokers.getAsBoolean() ? 2 : 1);
    }
}
