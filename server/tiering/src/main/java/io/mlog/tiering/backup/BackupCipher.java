package io.mlog.tiering.backup;

import java.util.Optional;

/** Encrypts the users' credentials in a backup. Any thread. */
public interface BackupCipher {
    /** Of a broker without a cluster key. */
    BackupCipher NONE =
            new BackupCipher() {
                @Override
                public Optional<byte[]> encrypt(byte[] plaintext) {
                    return Optional.empty();
                }

                @Override
                public Optional<byte[]> decrypt(byte[] encrypted) {
                    return Optional.empty();
                }
            };

    /** Empty if the broker has no key. */
    Optional<byte[]> encrypt(byte[] plaintext);

    /** Empty if none of the broker's keys has encrypted these bytes. */
    Optional<byte[]> decrypt(byte[] encrypted);
}
