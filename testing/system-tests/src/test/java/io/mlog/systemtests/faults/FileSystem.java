package io.mlog.systemtests.faults;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** What a test can make in the image of a disk, and mount from there by a loop device. */
public enum FileSystem {
    /** Few inodes and a small journal: a large disk, too, is made at once. */
    EXT4("mkfs.ext4 -q -m 0 -N 16384 -J size=16 -E nodiscard,lazy_itable_init=0", "loop", 512),

    /**
     * After a power loss it must be repaired with e2fsck, as at a boot. It overwrites directory
     * blocks in place, and a torn one loses the names of fsynced files. Blocks have 4 KiB, which is
     * the default on disks of 512 MB or more.
     */
    EXT4_WITHOUT_JOURNAL(
            "mkfs.ext4 -q -m 0 -b 4096 -N 16384 -O ^has_journal -E nodiscard,lazy_itable_init=0",
            "loop",
            4096),

    /** Needs 300 MB. Copies of an image, which have one name, may be mounted at the same time. */
    XFS("mkfs.xfs -q -K", "loop,nouuid", 512),

    /** Such copies need Linux 6.7. With a torn superblock it cannot be mounted. */
    BTRFS("mkfs.btrfs -q -K", "loop", 4096);

    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** What e2fsck prints when a file's inode points to an extent block that was never written. */
    private static final Pattern EMPTIED_FILE =
            Pattern.compile("Inode \\d+ has an invalid extent node");

    private final String maker;
    private final String mountOptions;
    private final int untornBytes;

    FileSystem(String maker, String mountOptions, int untornBytes) {
        this.maker = maker;
        this.mountOptions = mountOptions;
        this.untornBytes = untornBytes;
    }

    /** The file systems for a scenario: ext4 in CI, and all of them at full scale. */
    public static List<FileSystem> atScale() {
        return atScale(1);
    }

    /** The same, with this many in CI. */
    public static List<FileSystem> atScale(int inCi) {
        return List.of(EXT4, XFS, BTRFS, EXT4_WITHOUT_JOURNAL)
                .subList(0, Scale.of(inCi, values().length));
    }

    /** So much it expects a disk to write whole or not at all. */
    public int untornBytes() {
        return untornBytes;
    }

    /** Goes on only where it can be made; else skips the test. */
    public void requireOrSkip() {
        Tools.requireOrSkip(makerWords()[0]);
    }

    private String[] makerWords() {
        return maker.split(" ", -1);
    }

    /** Makes an empty one that fills the image. */
    void make(Path image) throws IOException, InterruptedException {
        Commands.run(LIMIT, Launch.of(makerWords()).with(image.toString())).ok();
    }

    /**
     * Repairs an image that was not unmounted, unless mounting it does that.
     *
     * @return whether the repair discarded the contents of a file
     */
    public boolean repair(Path image) throws IOException, InterruptedException {
        if (this == EXT4_WITHOUT_JOURNAL) {
            Ran check =
                    Commands.run(
                            LIMIT,
                            Launch.of("e2fsck", "-f", "-y", image.toString()).env("LC_ALL", "C"));
            if (check.exit() > 1) { // 1 means that errors were corrected.
                check.ok();
            }
            return EMPTIED_FILE.matcher(check.out()).find();
        }
        return false;
    }

    /** Mounts the one in this image here. */
    public void mount(Path image, Path root) throws IOException, InterruptedException {
        Commands.run(
                        LIMIT,
                        Launch.of("mount", "-n", "-o", mountOptions)
                                .with(image.toString(), root.toString()))
                .ok();
    }
}
