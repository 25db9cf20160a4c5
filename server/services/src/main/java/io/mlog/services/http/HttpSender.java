package io.mlog.services.http;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The authenticated sender of an HTTP request.
 *
 * @param host the IP address
 * @param isKnownByHost false if other brokers cannot learn the address, because authentication is
 *     off
 * @param mayChange false if the setting {@code console} or {@code http-api} allows only reading
 * @param hasSession whether the sender authenticated with a session cookie
 * @param finished completes when the response is complete or the connection is closed
 * @param memoryIsScarce true while unread responses use too much memory
 * @param isAuthenticated false once the credentials have changed or expired
 */
public record HttpSender(
        Caller caller,
        String host,
        boolean isKnownByHost,
        boolean mayChange,
        boolean hasSession,
        CompletableFuture<Void> finished,
        BooleanSupplier memoryIsScarce,
        BooleanSupplier isAuthenticated) {

    /** The permissions that the console and the record routes check before they accept a body. */
    public enum Permission {
        READ_GROUP(Operation.READ, ResourceType.GROUP),
        READ_TOPIC(Operation.READ, ResourceType.TOPIC),
        WRITE_TOPIC(Operation.WRITE, ResourceType.TOPIC),
        CREATE_TOPIC(Operation.CREATE, ResourceType.TOPIC),
        ALTER_TOPIC(Operation.ALTER, ResourceType.TOPIC),
        CONFIGURE_TOPIC(Operation.ALTER_CONFIGS, ResourceType.TOPIC);

        private final Operation operation;
        private final ResourceType type;

        Permission(Operation operation, ResourceType type) {
            this.operation = operation;
            this.type = type;
        }
    }

    /** Such as {@code User:alice}. */
    public String principal() {
        return caller.principal();
    }

    /** As {@link Caller#groups}. */
    public List<String> groups() {
        return caller.groups();
    }

    /**
     * Throws the authorization error that a broker would return. The broker that carries out the
     * request checks again, so only a denial is audited here.
     */
    public void require(Permission permission, String name) {
        boolean forAllTopics =
                permission == Permission.CREATE_TOPIC
                        && caller.isGrantedOnCluster(Operation.CREATE);
        if (!forAllTopics && !caller.may(permission.operation, permission.type, name)) {
            caller.require(permission.operation, permission.type, name);
        }
    }
}
