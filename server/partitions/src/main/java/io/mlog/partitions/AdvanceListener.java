package io.mlog.partitions;

/** Called when a partition's high watermark has moved or the partition has stopped serving. */
interface AdvanceListener {
    /** Called once for each registration, with no lock held. */
    void advanced();
}
