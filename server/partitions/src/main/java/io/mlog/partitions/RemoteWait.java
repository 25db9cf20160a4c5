package io.mlog.partitions;

/** Receives the reason why a consumer's read found nothing in the remote store's cache. */
interface RemoteWait {
    /**
     * The result of the read is empty while the download is pending, and an error after it has
     * failed.
     */
    void missed(RemoteTier.Read read);
}
