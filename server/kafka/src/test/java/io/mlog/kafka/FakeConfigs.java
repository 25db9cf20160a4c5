package io.mlog.kafka;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.ConfigChange;
import io.mlog.services.ConfigEntry;
import io.mlog.services.ConfigService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Notes what is changed; has one config for each owner but broker 8. */
final class FakeConfigs implements ConfigService {
    final List<String> changes = new ArrayList<>();

    @Override
    public List<ConfigEntry> describe(ConfigOwner owner) {
        if (owner.equals(ConfigOwner.broker(8))) {
            throw new MlogException(ErrorCode.INVALID_REQUEST, "ask broker '8' itself");
        }
        return List.of(
                new ConfigEntry(
                        "of." + owner.kind(),
                        owner.name(),
                        owner.kind() == ConfigOwner.Kind.GROUP
                                ? ConfigEntry.Source.GROUP
                                : owner.name().isEmpty()
                                        ? ConfigEntry.Source.ALL_BROKERS
                                        : ConfigEntry.Source.THIS_BROKER,
                        false,
                        ConfigEntry.Type.STRING,
                        ""));
    }

    @Override
    public CompletableFuture<Void> change(
            ConfigOwner owner, List<ConfigChange> made, boolean replace, boolean validateOnly) {
        for (ConfigChange change : made) {
            changes.add(
                    "%s%s '%s' %s %s=%s"
                            .formatted(
                                    validateOnly ? "check " : "",
                                    owner.kind(),
                                    owner.name(),
                                    replace ? "REPLACE" : change.operation(),
                                    change.name(),
                                    change.value()));
        }
        return CompletableFuture.completedFuture(null);
    }
}
