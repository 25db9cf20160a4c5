package io.mlog.broker.history;

/** What is measured, and how the measurements within one interval are combined. */
enum Metric {
    BYTES_IN("bytesIn", Kind.RATE),
    BYTES_OUT("bytesOut", Kind.RATE),
    SIZE("size", Kind.LEVEL),
    DISK_USED("diskUsed", Kind.LEVEL),
    DISK_SIZE("diskSize", Kind.LEVEL),
    PRODUCE_P50("produceP50", Kind.SPARSE),
    PRODUCE_P99("produceP99", Kind.SPARSE),
    LAG("lag", Kind.PEAK),
    /** Takes the place of LAG while the lag of a partition is unknown. */
    PARTIAL_LAG("partialLag", Kind.PEAK);

    enum Kind {
        /** Amounts are added, and read per second. No measurement means zero. */
        RATE,
        /** The latest value counts. No measurement means zero. */
        LEVEL,
        /** The latest value counts. No measurement means unknown. */
        SPARSE,
        /** Like SPARSE for the hour. The day keeps the highest value of each interval. */
        PEAK;

        float blank() {
            return this == RATE || this == LEVEL ? 0 : Float.NaN;
        }
    }

    final String label;
    final Kind kind;

    Metric(String label, Kind kind) {
        this.label = label;
        this.kind = kind;
    }

    boolean isOfGroup() {
        return this == LAG || this == PARTIAL_LAG;
    }
}
