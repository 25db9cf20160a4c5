package io.mlog.storage;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.inspect.CheckListener;
import io.mlog.storage.inspect.CheckTotals;
import io.mlog.storage.inspect.DirectoryCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What a check of a directory told. */
public final class Heard implements CheckListener {
    public final List<Damage> findings = new ArrayList<>();
    public final List<Damage> notes = new ArrayList<>();
    public CheckTotals totals = new CheckTotals(0, 0, 0, 0, 0, 0);

    public static Heard checking(FileStore store, Path root) throws IOException {
        Heard heard = new Heard();
        heard.totals = new DirectoryCheck(store, root, heard).run();
        return heard;
    }

    public static Heard checking(Disk disk) throws IOException {
        return checking(disk.store, Disk.ROOT);
    }

    @Override
    public void finding(Damage damage) {
        findings.add(damage);
    }

    @Override
    public void note(Damage damage) {
        notes.add(damage);
    }
}
