package io.mlog.core.metadata.image;

import io.mlog.model.HostPort;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The definition of a cluster link, which copies topics from a source cluster into this one.
 *
 * @param properties the client properties that are not secret
 * @param include regular expressions for whole topic names; empty for all topics
 * @param exclude takes precedence over {@code include}
 * @param bytesPerSecond the bandwidth limit, or {@link #UNLIMITED}
 */
public record Link(
        String name,
        String sourceClusterId,
        boolean sourceIsMlog,
        List<HostPort> bootstrap,
        Map<String, String> properties,
        Secrets secrets,
        List<String> include,
        List<String> exclude,
        long bytesPerSecond,
        boolean paused) {

    public static final long UNLIMITED = 0;

    public Link {
        bootstrap = List.copyOf(bootstrap);
        properties = Map.copyOf(properties);
        include = List.copyOf(include);
        exclude = List.copyOf(exclude);
    }

    /** All strings of the definition, for limits and estimates of its size. */
    public Stream<String> texts() {
        return Stream.of(
                        List.of(name, sourceClusterId, secrets.encrypted()),
                        bootstrap.stream().map(HostPort::host).toList(),
                        properties.keySet(),
                        properties.values(),
                        include,
                        exclude)
                .flatMap(Collection::stream);
    }

    public Link withPaused(boolean other) {
        return new Link(
                name,
                sourceClusterId,
                sourceIsMlog,
                bootstrap,
                properties,
                secrets,
                include,
                exclude,
                bytesPerSecond,
                other);
    }

    public Link withMlogSource() {
        return new Link(
                name,
                sourceClusterId,
                true,
                bootstrap,
                properties,
                secrets,
                include,
                exclude,
                bytesPerSecond,
                paused);
    }

    public Link withSecrets(Secrets other) {
        return new Link(
                name,
                sourceClusterId,
                sourceIsMlog,
                bootstrap,
                properties,
                other,
                include,
                exclude,
                bytesPerSecond,
                paused);
    }

    /**
     * The credentials for the source. The metadata never interprets them.
     *
     * @param encrypted the ciphertext in Base64; empty without credentials
     */
    public record Secrets(String encrypted) {
        public static final Secrets NONE = new Secrets("");

        @Override
        public String toString() {
            return encrypted.isEmpty() ? "none" : "[encrypted]";
        }
    }
}
