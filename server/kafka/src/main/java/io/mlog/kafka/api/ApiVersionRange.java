package io.mlog.kafka.api;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One API that this broker supports, as ApiVersions reports it.
 *
 * @param key Kafka's number of the API
 * @param api Kafka's name of it, such as {@code Produce}
 * @param minVersion lowest supported version
 * @param maxVersion highest supported version
 */
public record ApiVersionRange(short key, String api, short minVersion, short maxVersion) {
    public static ApiVersionRange of(ApiKeys key, int minVersion, int maxVersion) {
        return new ApiVersionRange(key.id, key.name, (short) minVersion, (short) maxVersion);
    }

    public boolean contains(short version) {
        return version >= minVersion && version <= maxVersion;
    }
}
