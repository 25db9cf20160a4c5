package io.mlog.benchmarks.keys;

/**
 * Which key each conditional write changes, for both products. Each client has its own keys and
 * visits them in a scattered order, so it knows their versions, and every condition is met.
 *
 * @param requests of all clients in one round
 */
record WriteOrder(int keys, int requests) {
    static final int CLIENTS = 64;

    /** A prime above the keys of a client, so that its multiples visit each of them in turn. */
    static final long STRIDE = 1_000_003;

    int keysPerClient() {
        return keys / CLIENTS;
    }

    int writesPerClient() {
        return requests / CLIENTS;
    }

    /** The key of a client's write, which is counted from 0 over all rounds. */
    int key(int client, long write) {
        return (int) (write * STRIDE % keysPerClient()) * CLIENTS + client;
    }
}
