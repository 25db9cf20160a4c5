package io.mlog.core.metadata.image;

/**
 * Which remote store belongs to the cluster, and how far the cluster's history has come there.
 *
 * @param id random; 0 until the cluster has adopted a store
 * @param sequence of the newest history mark, which is committed before it is written to the store
 * @param nonce random, so that two copies of a cluster never write the same mark
 * @param contested whether another copy of the cluster has written to the store, and no operator
 *     has chosen between the two
 */
public record StoreIdentity(long id, long sequence, long nonce, boolean contested) {
    public static final StoreIdentity NONE = new StoreIdentity(0, 0, 0, false);

    public boolean isRecorded() {
        return id != 0;
    }

    public StoreIdentity withNextMark(long nextNonce) {
        return new StoreIdentity(id, sequence + 1, nextNonce, contested);
    }

    public StoreIdentity asContested() {
        return new StoreIdentity(id, sequence, nonce, true);
    }
}
