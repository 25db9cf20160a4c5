package io.mlog.storage.journal;

/**
 * A place in the journal as one number: the file's number in the upper 32 bits, and the position in
 * that file in the lower 32 bits. Later rounds have higher addresses.
 */
public final class Address {
    private Address() {}

    static long of(int file, int position) {
        return (long) file << 32 | position;
    }

    public static int file(long address) {
        return (int) (address >>> 32);
    }

    public static int position(long address) {
        return (int) address;
    }
}
