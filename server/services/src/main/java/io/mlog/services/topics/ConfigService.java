package io.mlog.services.topics;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * The configs of brokers and groups, which can be changed while they run. Any thread; never blocks.
 */
public interface ConfigService {
    /**
     * The configs in force with the source of each; for all brokers only what was set for them.
     *
     * @throws io.mlog.model.MlogException for another broker, whose own values are not known here
     */
    List<ConfigEntry> describe(ConfigOwner owner);

    /** Whether a broker config is one of mlog's settings, as opposed to a name of Kafka's. */
    boolean isSetting(String name);

    /**
     * Makes all of these changes, or none; completes once this broker acts on them. Fails with
     * {@link io.mlog.model.MlogException}.
     *
     * @param caller needs the permissions for the work that the configs make the broker do
     * @param replace whether everything else that was set for the owner goes back to its default
     * @param validateOnly whether the changes are only checked
     */
    CompletableFuture<Void> change(
            Caller caller,
            ConfigOwner owner,
            List<ConfigChange> changes,
            boolean replace,
            boolean validateOnly);

    /** {@link #change} if the caller may, with its audit line. */
    default CompletableFuture<Void> changeBy(
            Caller caller,
            ConfigOwner owner,
            List<ConfigChange> changes,
            boolean replace,
            boolean validateOnly) {
        require(caller, Operation.ALTER_CONFIGS, owner);
        CompletableFuture<Void> change = change(caller, owner, changes, replace, validateOnly);
        String onWhat =
                owner.equals(ConfigOwner.ALL_BROKERS)
                        ? "all brokers"
                        : owner.kind().name().toLowerCase(Locale.ROOT) + " " + owner.name();
        return validateOnly
                ? change
                : caller.audited(ConfigChange.summary(changes), onWhat, change);
    }

    /** Requires the operation on a group, or on the cluster for the configs of brokers. */
    static void require(Caller caller, Operation operation, ConfigOwner owner) {
        switch (owner.kind()) {
            case GROUP -> caller.require(operation, ResourceType.GROUP, owner.name());
            case BROKER -> caller.requireCluster(operation);
        }
    }
}
