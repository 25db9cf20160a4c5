package io.mlog.broker.rpc;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.services.ConfigChange;
import io.mlog.services.ConfigEntry;
import io.mlog.services.ConfigService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Has two settings, one of them under Kafka's name, too; notes what is changed. */
final class FakeConfigs implements ConfigService {
    final List<String> changes = new CopyOnWriteArrayList<>();

    @Override
    public List<ConfigEntry> describe(ConfigOwner owner) {
        return owner.kind() == ConfigOwner.Kind.GROUP
                ? List.of(entry("consumer.session.timeout.ms", ConfigEntry.Source.GROUP, false))
                : List.of(
                        entry("retention-ms", ConfigEntry.Source.ALL_BROKERS, false),
                        entry("log.retention.ms", ConfigEntry.Source.ALL_BROKERS, false),
                        entry("rpc-port", ConfigEntry.Source.BROKER, true));
    }

    private static ConfigEntry entry(String name, ConfigEntry.Source source, boolean readOnly) {
        return new ConfigEntry(name, "5", source, readOnly, ConfigEntry.Type.LONG, "meaning");
    }

    @Override
    public CompletableFuture<Void> change(
            ConfigOwner owner, List<ConfigChange> made, boolean replace, boolean validateOnly) {
        made.forEach(each ->
                changes.add(
                        "%s '%s' %s=%s"
                                .formatted(owner.kind(), owner.name(), each.name(), each.value())));
        return CompletableFuture.completedFuture(null);
    }
}
