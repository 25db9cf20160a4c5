package io.mlog.core.access;

import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The quota that holds for a client.
 *
 * @param sharedBy those whose use is counted together: the entity of the quota, with the client's
 *     own names in place of defaults
 */
public record Quota(QuotaEntity sharedBy, QuotaKey key, double value) {
    private static final double NANOS_PER_PERCENT = 1e7;
    private static final Optional<String> DEFAULT = Optional.of(QuotaEntity.DEFAULT);

    /**
     * The most specific one, in Kafka's order: the user counts before the client id, and a name
     * before the default, before none.
     */
    public static Optional<Quota> of(
            AccessImage image, String user, String clientId, QuotaKey key) {
        for (Optional<String> forUser : choices(user)) {
            for (Optional<String> forClient : choices(clientId)) {
                if (forUser.isEmpty() && forClient.isEmpty()) {
                    continue;
                }
                Double value =
                        image.quotas()
                                .getOrDefault(new QuotaEntity(forUser, forClient), Map.of())
                                .get(key);
                if (value != null) {
                    return Optional.of(
                            new Quota(
                                    new QuotaEntity(
                                            forUser.map(_ -> user), forClient.map(_ -> clientId)),
                                    key,
                                    value));
                }
            }
        }
        return Optional.empty();
    }

    private static List<Optional<String>> choices(String name) {
        return List.of(Optional.of(name), DEFAULT, Optional.empty());
    }

    /** What may be used in a second: bytes, or nanoseconds of work on requests. */
    public double perSecond() {
        return key == QuotaKey.REQUEST_PERCENTAGE ? value * NANOS_PER_PERCENT : value;
    }
}
