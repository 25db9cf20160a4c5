package io.mlog.storage.segment;

import io.mlog.storage.file.Damage;

/** A batch on disk is damaged; carries the place and kind of damage, without a stack trace. */
public final class CorruptBatchException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Damage damage;

    public CorruptBatchException(Damage damage) {
        super(damage.toString(), null, false, false);
        this.damage = damage;
    }

    public Damage damage() {
        return damage;
    }
}
