package io.mlog.cli.server;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cli.terminal.FileOwner;
import io.mlog.storage.file.RealFileStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DataDirectoryMoveTest {
    private static final String SEGMENT = "orders-0/0.log";
    private static final FileTime WRITTEN = FileTime.fromMillis(1_700_000_000_000L);

    /** Ends a move as a kill does: no handler for an {@link IOException} runs. */
    private static final class Crash extends RuntimeException {}

    private final RealFileStore files = new RealFileStore();
    private final Path root;
    private final Path tmp;
    private final Path former;
    private final Path target;
    private final Path staging;

    DataDirectoryMoveTest(@TempDir Path root) throws IOException {
        this.root = root;
        tmp = Files.createDirectory(root.resolve("tmp"));
        former = tmp.resolve("mlog");
        target = root.resolve("home/share/mlog");
        staging = root.resolve("home/share/mlog.moving");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBrokerAndTheLocalClusterMoveAndLeaveALink(boolean betweenFileSystems) throws Exception {
        writeData(former, "old");
        writeData(former.resolve("node2"), "of the cluster");
        Files.setPosixFilePermissions(former, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(moveWith(files::rename).currentLocation()).isEqualTo(former);

        run(betweenFileSystems ? this::renameWithinFileSystem : files::rename);

        assertMoved();
        assertThat(target.resolve("node2/" + SEGMENT)).hasContent("of the cluster");
        assertThat(Files.getPosixFilePermissions(target))
                .isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
        assertThat(moveWith(files::rename).currentLocation()).isEqualTo(target);
    }

    @Test
    void aNewUserGetsNoLink() throws Exception {
        run(files::rename);

        assertThat(tmp).isEmptyDirectory();
    }

    @Test
    void theLinkIsRestoredAfterTheSystemHasClearedIt() throws Exception {
        writeData(former, "old");
        run(files::rename);
        Files.delete(former);

        run(files::rename);

        assertMoved();
    }

    @ParameterizedTest
    @CsvSource({"false,1", "false,2", "true,1", "true,2", "true,3", "true,4", "true,5"})
    void theNextStartContinuesAfterACrash(boolean betweenFileSystems, int point) throws Exception {
        writeData(former, "old");
        DataDirectoryMove.Rename rename =
                betweenFileSystems ? this::renameWithinFileSystem : files::rename;
        crash(rename, point);

        run(rename);

        assertMoved();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void aCompleteCopySurvivesACrashThatClearsTmp(int point) throws Exception {
        writeData(former, "old");
        crash(this::renameWithinFileSystem, point);
        FileTree.delete(tmp);
        Files.createDirectory(tmp);

        run(this::renameWithinFileSystem);

        assertMoved();
    }

    @Test
    void anIncompleteCopyIsReplacedOnlyWhileItsOriginalExists() throws Exception {
        writeData(staging, "torn");
        assertThatThrownBy(() -> run(files::rename))
                .hasMessageContaining(staging + " is an incomplete copy");

        writeData(former, "old");
        run(this::renameWithinFileSystem);

        assertMoved();
    }

    @Test
    void recordsThatAnEarlierReleaseWroteAfterACrashAreNotDeleted() throws Exception {
        writeData(former, "old");
        crash(this::renameWithinFileSystem, 3);
        Files.writeString(former.resolve(SEGMENT), "old and newer");

        assertThatThrownBy(() -> run(this::renameWithinFileSystem)).hasMessageContaining("both");

        assertThat(former.resolve(SEGMENT)).hasContent("old and newer");
    }

    @Test
    void dataInBothPlacesFailsTheStartAndStays() throws Exception {
        writeData(former, "old");
        writeData(target, "new");

        assertThatThrownBy(() -> run(files::rename))
                .hasMessageContaining("both %s and %s contain data", former, target);

        assertThat(former.resolve(SEGMENT)).hasContent("old");
        assertThat(target.resolve(SEGMENT)).hasContent("new");
    }

    @Test
    void theRemainsOfARejectedStartAreNoData() throws Exception {
        Files.createFile(Files.createDirectory(former).resolve("identity"));
        writeData(target, "new");

        run(files::rename);

        assertThat(target.resolve(SEGMENT)).hasContent("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "node3"})
    void theDataOfARunningBrokerStays(String name) throws Exception {
        writeData(former.resolve(name), "old");

        try (Closeable _ = files.lock(former.resolve(name).resolve(".lock"))) {
            assertThatThrownBy(() -> run(files::rename)).hasMessageContaining("stop that broker");
        }

        assertThat(target).doesNotExist();
        run(files::rename);
        assertThat(target.resolve(name).resolve(SEGMENT)).hasContent("old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDirectoryOrLinkOfAnotherUserIsIgnored(boolean link) throws Exception {
        Path data = link ? root.resolve("elsewhere") : former;
        writeData(data, "old");
        if (link) {
            Files.createSymbolicLink(former, data);
        }
        Predicate<Path> isOwn = path -> link && !path.equals(former);

        new DataDirectoryMove(former, target, isOwn, files::rename).run(_ -> {});

        assertThat(target).doesNotExist();
        assertThat(data.resolve(SEGMENT)).hasContent("old");
    }

    @Test
    void ownDataInTheDirectoryOfAnotherUserFailsTheStart() throws Exception {
        writeData(former, "old");
        DataDirectoryMove move =
                new DataDirectoryMove(former, target, path -> !path.equals(former), files::rename);

        assertThatThrownBy(() -> move.run(_ -> {})).hasMessageContaining("--data-dir " + former);
    }

    @Test
    void dataBehindTheUsersOwnLinkStaysOnItsDisk() throws Exception {
        Path disk = root.resolve("disk");
        writeData(disk, "old");
        Files.createSymbolicLink(former, disk);

        run(files::rename);
        run(files::rename);

        assertThat(Files.readSymbolicLink(target)).isEqualTo(disk.toRealPath());
    }

    @Test
    void aSecondHomeDoesNotTakeTheDataThatMovedToTheFirst() throws Exception {
        writeData(former, "old");
        run(files::rename);
        Path second = root.resolve("second/mlog");

        new DataDirectoryMove(former, second, FileOwner::isOwn, files::rename).run(_ -> {});

        assertThat(second).doesNotExist();
        assertMoved();
    }

    @Test
    void aTargetThatLinksToAnEmptyDirectoryReceivesTheData() throws Exception {
        writeData(former, "old");
        Path disk = Files.createDirectory(root.resolve("disk"));
        Files.createDirectories(target.resolveSibling(""));
        Files.createSymbolicLink(target, disk);

        run(this::renameWithinFileSystem);

        assertMoved();
        assertThat(disk.resolve(SEGMENT)).hasContent("old");
    }

    @Test
    void aUserWithoutAHomeMustNameADirectory() {
        DataDirectoryMove move =
                new DataDirectoryMove(former, Path.of("?/mlog"), FileOwner::isOwn, files::rename);

        assertThatThrownBy(() -> move.run(_ -> {})).hasMessageContaining("set --data-dir");
    }

    private void assertMoved() throws IOException {
        assertThat(target.resolve(SEGMENT)).hasContent("old");
        assertThat(Files.getLastModifiedTime(target.resolve(SEGMENT))).isEqualTo(WRITTEN);
        assertThat(Files.readSymbolicLink(former)).isEqualTo(target);
        assertThat(Files.exists(staging, NOFOLLOW_LINKS)).isFalse();
        assertThat(target.resolve("copied-from-tmp")).doesNotExist();
        try (Stream<Path> left = Files.list(tmp)) {
            assertThat(left).containsExactly(former);
        }
    }

    /** There is a crash point before each rename, and one after each rename that succeeds. */
    private void crash(DataDirectoryMove.Rename rename, int point) {
        AtomicInteger passed = new AtomicInteger();
        Runnable pass =
                () -> {
                    if (passed.incrementAndGet() == point) {
                        throw new Crash();
                    }
                };
        assertThatThrownBy(() ->
                        run((from, to) -> {
                            pass.run();
                            rename.run(from, to);
                            pass.run();
                        }))
                .isInstanceOf(Crash.class);
    }

    /** Behaves as if {@link #tmp} were a file system of its own. */
    private void renameWithinFileSystem(Path from, Path to) throws IOException {
        if (from.startsWith(tmp) != to.startsWith(tmp)) {
            throw new AtomicMoveNotSupportedException(from.toString(), to.toString(), "EXDEV");
        }
        files.rename(from, to);
    }

    private void run(DataDirectoryMove.Rename rename) throws IOException {
        moveWith(rename).run(_ -> {});
    }

    private DataDirectoryMove moveWith(DataDirectoryMove.Rename rename) {
        return new DataDirectoryMove(former, target, FileOwner::isOwn, rename);
    }

    private static void writeData(Path directory, String records) throws IOException {
        Files.createDirectories(directory.resolve("raft"));
        Files.createDirectories(directory.resolve("orders-0"));
        Files.createFile(directory.resolve(".lock"));
        Files.createFile(directory.resolve("identity"));
        Files.setLastModifiedTime(Files.writeString(directory.resolve(SEGMENT), records), WRITTEN);
    }
}
