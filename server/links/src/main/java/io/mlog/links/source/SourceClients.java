package io.mlog.links.source;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.memory.MemoryBudget;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.Subject;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.MetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.SaslChannelBuilder;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Builds Kafka clients whose responses have a size limit. Any thread.
 *
 * <p>Kafka's own factories build clients that allocate any size that a peer announces. The alert
 * from a TLS port reads as 352 MB, so a wrong {@code security.protocol} would exhaust the heap.
 */
final class SourceClients {
    static final int REQUEST_TIMEOUT_MS = 10_000;
    static final int CONNECT_TIMEOUT_MS = 5_000;

    /** {@code Retry} is not used, because Kafka's client classes apply this backoff themselves. */
    private static final int BACKOFF_MS = 50;

    private static final int MAX_BACKOFF_MS = 1_000;
    private static final int IDLE_MS = 300_000;
    private static final int MAX_SASL_RESPONSE_BYTES = 512 << 10;

    private final AdminClientConfig config;
    private final String clientId;
    private final LogContext logContext;
    private final Optional<SourceTokens> tokens;

    SourceClients(Map<String, Object> properties, Optional<SourceTokens> tokens) {
        this.tokens = tokens;
        // Only a subclass can turn off the logging of all values.
        this.config = new AdminClientConfig(properties, false) {};
        this.clientId = config.getString(AdminClientConfig.CLIENT_ID_CONFIG);
        this.logContext = new LogContext("[" + clientId + "] ");
    }

    /** A response returns to {@code pool} only if its connection closes before it is complete. */
    NetworkClient networkClient(
            MetadataUpdater updater, int maxInFlight, int maxResponseBytes, MemoryPool pool) {
        Selector selector =
                new Selector(
                        maxResponseBytes,
                        IDLE_MS,
                        new Metrics(),
                        Time.SYSTEM,
                        "link",
                        Map.of(),
                        false,
                        false,
                        channels(),
                        pool,
                        logContext);
        return networkClient(selector, updater, maxInFlight, MetadataRecoveryStrategy.NONE);
    }

    /** A client whose responses are limited by the pool, and leave it when they are complete. */
    NetworkClient countedClient(
            MetadataUpdater updater, ResponsePool pool, MetadataRecoveryStrategy recovery) {
        Selector selector =
                new Selector(
                        Integer.MAX_VALUE,
                        IDLE_MS,
                        new Metrics(),
                        Time.SYSTEM,
                        "link",
                        Map.of(),
                        false,
                        false,
                        channels(),
                        pool,
                        logContext) {
                    @Override
                    public void poll(long timeoutMs) throws IOException {
                        super.poll(timeoutMs);
                        completedReceives().forEach(response -> pool.release(response.payload()));
                    }
                };
        return networkClient(selector, updater, 1, recovery);
    }

    /** Kafka has no public factory that takes a network client. */
    Admin admin(List<Node> bootstrap, MemoryBudget memory) {
        AdminMetadataManager metadata =
                new AdminMetadataManager(logContext, BACKOFF_MS, REQUEST_TIMEOUT_MS, false);
        metadata.update(
                Cluster.bootstrap(
                        bootstrap.stream()
                                .map(node ->
                                        InetSocketAddress.createUnresolved(
                                                node.host(), node.port()))
                                .toList()),
                Time.SYSTEM.milliseconds());
        NetworkClient client =
                countedClient(
                        metadata.updater(),
                        new ResponsePool(memory),
                        MetadataRecoveryStrategy.REBOOTSTRAP);
        try {
            Method create =
                    KafkaAdminClient.class.getDeclaredMethod(
                            "createInternal",
                            AdminClientConfig.class,
                            AdminMetadataManager.class,
                            KafkaClient.class,
                            Time.class);
            create.setAccessible(true);
            return (Admin) create.invoke(null, config, metadata, client, Time.SYSTEM);
        } catch (ReflectiveOperationException e) {
            client.close();
            throw new IllegalStateException("cannot create Kafka's admin client", e);
        }
    }

    private NetworkClient networkClient(
            Selector selector,
            MetadataUpdater updater,
            int maxInFlight,
            MetadataRecoveryStrategy recovery) {
        return new NetworkClient(
                selector,
                updater,
                clientId,
                maxInFlight,
                BACKOFF_MS,
                MAX_BACKOFF_MS,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                3 * REQUEST_TIMEOUT_MS,
                CONNECT_TIMEOUT_MS,
                REQUEST_TIMEOUT_MS,
                Time.SYSTEM,
                true,
                new ApiVersions(),
                logContext,
                recovery,
                BootstrapConfiguration.DISABLED,
                false);
    }

    private ChannelBuilder channels() {
        SecurityProtocol protocol =
                SecurityProtocol.forName(config.getString(SourceProperties.PROTOCOL));
        try {
            return protocol.name.startsWith("SASL")
                    ? saslChannels(protocol)
                    : ClientUtils.createChannelBuilder(config, Time.SYSTEM, logContext);
        } catch (KafkaException e) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "the TLS or SASL properties for the source cannot be used: " + e.getMessage());
        }
    }

    private ChannelBuilder saslChannels(SecurityProtocol protocol) {
        String mechanism = config.getString(SourceProperties.MECHANISM);
        ChannelBuilder channels =
                new SaslChannelBuilder(
                        ConnectionMode.CLIENT,
                        Map.of(mechanism, JaasContext.loadClientContext(config.values())),
                        protocol,
                        null,
                        false,
                        mechanism,
                        null,
                        null,
                        null,
                        Time.SYSTEM,
                        logContext,
                        null) {
                    @Override
                    protected SaslClientAuthenticator buildClientAuthenticator(
                            Map<String, ?> configs,
                            AuthenticateCallbackHandler handler,
                            String id,
                            String host,
                            String principal,
                            TransportLayer transport,
                            Subject subject) {
                        return super.buildClientAuthenticator(
                                configs,
                                tokens.isPresent() ? tokens.get() : handler,
                                id,
                                host,
                                principal,
                                limited(transport),
                                subject);
                    }
                };
        channels.configure(config.values());
        return channels;
    }

    /** The authenticator ignores the selector's limit. It reads each size into a 4-byte buffer. */
    private static TransportLayer limited(TransportLayer transport) {
        return (TransportLayer)
                Proxy.newProxyInstance(
                        TransportLayer.class.getClassLoader(),
                        new Class<?>[] {TransportLayer.class},
                        (_, method, arguments) -> {
                            try {
                                Object result = method.invoke(transport, arguments);
                                if (method.getName().equals("read")
                                        && arguments[0] instanceof ByteBuffer size
                                        && size.capacity() == Integer.BYTES
                                        && size.getInt(0) > MAX_SASL_RESPONSE_BYTES) {
                                    throw new IOException(
                                            "the response is not in Kafka's protocol");
                                }
                                return result;
                            } catch (InvocationTargetException e) {
                                throw e.getTargetException();
                            }
                        });
    }
}
