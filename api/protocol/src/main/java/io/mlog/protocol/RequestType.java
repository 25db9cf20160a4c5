package io.mlog.protocol;

import java.util.List;
import java.util.Optional;

/**
 * The declaration of a request, as the build has generated it from {@link Sent}. Looking up one
 * type loads the classes of no other.
 *
 * @param name the {@code type} field, such as {@code Produce}
 */
public record RequestType(
        String name,
        Class<? extends RpcRequest<?>> request,
        Class<? extends RpcResponse> response,
        Destination destination,
        Impact impact,
        Sender sender) {
    static final ClassValue<RequestType> BY_CLASS =
            new ClassValue<>() {
                @Override
                protected RequestType computeValue(Class<?> request) {
                    return named(Json.TYPES.get(request))
                            .filter(type -> type.request() == request)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            request + " is not a request of the JSON RPC"));
                }
            };

    /** Finds a type by its name on the wire. */
    public static Optional<RequestType> named(String name) {
        return Optional.ofNullable(RequestTable.type(name));
    }

    /** Returns all types, sorted by name. This loads the classes of all messages. */
    public static List<RequestType> all() {
        return RequestTable.names().stream().map(RequestTable::type).toList();
    }
}
