package io.mlog.links.source;

import io.mlog.config.IdentitySettings;
import io.mlog.config.Secret;
import io.mlog.core.metadata.image.Link;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.services.text.Redaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The {@link Source} of each link on this broker. Thread-safe; guarded by its monitor. */
public final class Sources implements AutoCloseable {
    private final FeatureContext context;
    private final LinkKeys keys;
    private final Map<String, Opened> opened = new HashMap<>();
    private boolean closed;

    private record Opened(Link link, Source source) {}

    public Sources(FeatureContext context) {
        this.context = context;
        this.keys =
                new LinkKeys(
                        context.config().node().clusterKeys().stream().map(Secret::text).toList(),
                        context.directory().files(),
                        context.directory().root());
    }

    /**
     * The source with the link's current addresses and credentials. After a change of those, the
     * previous source is closed. May read the key file.
     *
     * @throws MlogException if the link was deleted, or its secrets cannot be decrypted
     */
    public synchronized Source of(Link link) {
        Link current = context.log().image().links().existing(link.name());
        if (closed || !current.sourceClusterId().equals(link.sourceClusterId())) {
            throw new MlogException(
                    ErrorCode.NOT_READY,
                    "link %s was replaced, or the broker is stopping".formatted(link.name()));
        }
        Opened previous = opened.get(link.name());
        if (previous != null && previous.link.equals(current)) {
            return previous.source;
        }
        SourceProperties properties = propertiesOf(current);
        Source source;
        if (previous != null
                && previous.link.bootstrap().equals(current.bootstrap())
                && previous.link.sourceClusterId().equals(current.sourceClusterId())
                && previous.source.properties().equals(properties)) {
            source = previous.source;
        } else {
            source =
                    create(
                            context,
                            current.name(),
                            current.bootstrap(),
                            Optional.of(current.sourceClusterId()),
                            properties);
            if (previous != null) {
                previous.source.close();
            }
        }
        opened.put(link.name(), new Opened(current, source));
        return source;
    }

    /**
     * A new source, which the caller closes.
     *
     * @throws MlogException if the properties name a token endpoint that this broker may not use
     */
    public static Source create(
            FeatureContext context,
            String name,
            List<HostPort> addresses,
            Optional<String> clusterId,
            SourceProperties properties) {
        properties
                .find(SourceProperties.TOKEN_ENDPOINT)
                .ifPresent(url -> {
                    if (!context.config()
                            .settings()
                            .find(IdentitySettings.LINK_TOKEN_ENDPOINTS)
                            .orElse(List.of())
                            .contains(url)) {
                        throw new MlogException(
                                ErrorCode.INVALID_CONFIG,
                                "links may not use the token endpoint %s: add it to the setting link-token-endpoints on every broker"
                                        .formatted(Redaction.ofUrl(url)));
                    }
                });
        return new Source(name, addresses, clusterId, properties, context.memory());
    }

    /** The link's properties with its decrypted secrets. */
    public SourceProperties propertiesOf(Link link) {
        Map<String, String> all = new HashMap<>(link.properties());
        all.putAll(
                keys.decrypt(link.secrets().encrypted())
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.INVALID_CONFIG,
                                        "this broker has no key that decrypts the credentials of link %s: give all brokers the same cluster-key, and run 'mlog link alter %s --source-config FILE'"
                                                .formatted(link.name(), link.name()))));
        return new SourceProperties(all);
    }

    public LinkKeys keys() {
        return keys;
    }

    /** Closes the sources of the links that have been deleted. */
    public synchronized void closeDeleted() {
        for (Opened each : List.copyOf(opened.values())) {
            if (context.log().image().links().link(each.link.name()).isEmpty()) {
                opened.remove(each.link.name());
                each.source.close();
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        opened.values().forEach(each -> each.source.close());
        opened.clear();
    }
}
