package io.mlog.services.groups;

/**
 * The requests of Kafka's protocol that {@link GroupService#handle} answers, with the versions of
 * each: what a broker tells its clients.
 */
public enum GroupApi {
    OFFSET_COMMIT(8, 2, 10),
    OFFSET_FETCH(9, 1, 10),
    JOIN_GROUP(11, 0, 9),
    HEARTBEAT(12, 0, 4),
    LEAVE_GROUP(13, 0, 5),
    SYNC_GROUP(14, 0, 5),
    DESCRIBE_GROUPS(15, 0, 6),
    LIST_GROUPS(16, 0, 5),
    TXN_OFFSET_COMMIT(28, 0, 6),
    DELETE_GROUPS(42, 0, 3),
    OFFSET_DELETE(47, 0, 0),
    CONSUMER_GROUP_HEARTBEAT(68, 0, 1),
    CONSUMER_GROUP_DESCRIBE(69, 0, 1),
    SHARE_GROUP_HEARTBEAT(76, 1, 1),
    SHARE_GROUP_DESCRIBE(77, 1, 1),
    STREAMS_GROUP_HEARTBEAT(88, 0, 1),
    STREAMS_GROUP_DESCRIBE(89, 0, 1),
    DESCRIBE_SHARE_GROUP_OFFSETS(90, 0, 1),
    ALTER_SHARE_GROUP_OFFSETS(91, 0, 0),
    DELETE_SHARE_GROUP_OFFSETS(92, 0, 0);

    private static final GroupApi[] VALUES = values();

    private final short key;
    private final short minVersion;
    private final short maxVersion;

    GroupApi(int key, int minVersion, int maxVersion) {
        this.key = (short) key;
        this.minVersion = (short) minVersion;
        this.maxVersion = (short) maxVersion;
    }

    /** Kafka's API key. */
    public short key() {
        return key;
    }

    /** Lowest version that is answered. */
    public short minVersion() {
        return minVersion;
    }

    /** Highest version that is answered. */
    public short maxVersion() {
        return maxVersion;
    }

    /** Whether requests with that key and version are answered. */
    public static boolean answers(short key, short version) {
        for (GroupApi api : VALUES) {
            if (api.key == key) {
                return version >= api.minVersion && version <= api.maxVersion;
            }
        }
        return false;
    }
}
