package io.mlog.tiering.identity;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.command.MetadataCommand.SetStoreIdentity;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.StoreIdentity;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this broker may change the remote store and rely on it (decision 48).
 *
 * <p>The controller commits each history mark before it writes the mark. A mark that the metadata
 * has not reached after a barrier is therefore from another copy of the cluster, whereas a late
 * write of this cluster never is. Any thread; checks and adoptions run one after another.
 */
public final class StoreGuard implements RemoteObjects.Gate {
    private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);
    private static final String PENDING = "the identity of the remote store is not confirmed yet";
    private static final String FOREIGN =
            "another copy of this cluster has written to the remote store";

    /** What the broker knows about its store. */
    public enum State {
        UNKNOWN,
        CONFIRMED,
        WRONG_STORE,
        FOREIGN_HISTORY
    }

    /**
     * The result of a check.
     *
     * @param id the store ID that the metadata had
     * @param problem empty if the store is confirmed
     */
    public record Verdict(State state, long id, String problem) {}

    /**
     * What the guard needs.
     *
     * @param store returns the store without its gate
     * @param workers may block on the store
     */
    public record Context(
            RemoteObjects.Opener store,
            MetadataLog log,
            BooleanSupplier isController,
            Executor workers,
            InstantSource clock,
            RandomGenerator random,
            BackupCipher cipher) {}

    private interface Step<T> {
        CompletableFuture<T> run() throws IOException;
    }

    /** What a check has read, and the metadata from before it began. */
    private record Seen(
            MetadataImage before,
            IdentityObjects listed,
            List<Backup> backups,
            MetadataImage backedUp) {}

    private final Context context;
    private final MetadataLog log;
    private CompletableFuture<Void> running = done(); // guarded by this
    private volatile Verdict verdict = new Verdict(State.UNKNOWN, 0, PENDING);
    private volatile String failure = "";
    private volatile boolean wasConfirmed;
    private volatile boolean restorable;
    private volatile long markedCommands = -1;
    private volatile @Nullable Backup ownBackup;
    private volatile @Nullable Backup examinedBackup;

    public StoreGuard(Context context) {
        this.context = context;
        this.log = context.log;
    }

    @Override
    public void confirm(ObjectStore store) throws IOException {
        Verdict now = verdict();
        if (now.state != State.CONFIRMED) {
            throw new IOException(now.problem);
        }
        requireLabel(store);
    }

    /** The last result, as far as it applies to the present metadata. */
    public Verdict verdict() {
        StoreIdentity identity = identity();
        Verdict last = verdict;
        if (isContested()) {
            return new Verdict(State.FOREIGN_HISTORY, identity.id(), FOREIGN);
        }

        return last.id == identity.id() && last.state != State.UNKNOWN
                ? last
                : new Verdict(State.UNKNOWN, identity.id(), failure.isEmpty() ? PENDING : failure);
    }

    /** Whether the last check has reached the store and confirmed it. */
    public boolean isConfirmed() {
        return failure.isEmpty() && verdict().state == State.CONFIRMED;
    }

    /** Why the last check had no result; empty if it had one. */
    public String failure() {
        return failure;
    }

    /** Whether there is neither a result nor a failure yet. */
    public boolean isPending() {
        return failure.isEmpty() && verdict().state == State.UNKNOWN;
    }

    /** Whether the cluster is empty, and the store has a backup of another cluster. */
    public boolean isRestorable() {
        return restorable && isEmpty(log.image());
    }

    /** Starts a check, or returns the one in progress. Never fails. */
    public synchronized CompletableFuture<Void> check() {
        if (running.isDone()) {
            running =
                    after(done(), this::inspect)
                            .exceptionally(thrown -> {
                                failure =
                                        String.valueOf(MlogException.causeOf(thrown).getMessage());
                                LOG.debug("the check of the remote store failed", thrown);
                                return null;
                            });
        }
        return running;
    }

    /**
     * Makes this broker's store the cluster's store, and this cluster's history the valid one.
     *
     * @return what is given up
     */
    public synchronized CompletableFuture<List<String>> adopt(boolean dryRun) {
        CompletableFuture<List<String>> adopted =
                after(
                        after(running, this::barrier),
                        () -> {
                            Seen seen = read();
                            return after(barrier(), () -> adopt(seen, dryRun));
                        });
        running = adopted.thenRun(() -> {}).exceptionally(reported -> null);
        return adopted.exceptionally(thrown -> {
            Throwable cause = MlogException.causeOf(thrown);
            throw cause instanceof MlogException known
                    ? known
                    : new MlogException(
                            ErrorCode.UNKNOWN_SERVER_ERROR,
                            "the remote store cannot be adopted: " + cause.getMessage());
        });
    }

    private CompletableFuture<List<String>> adopt(Seen seen, boolean dryRun) throws IOException {
        Adoption adoption =
                new Adoption(seen.listed.store(), log.image(), isContested() || isForeign(seen));
        List<String> losses = adoption.losses();
        return (dryRun ? done() : carryOut(adoption, seen)).thenApply(ended -> losses);
    }

    private CompletableFuture<Void> carryOut(Adoption adoption, Seen seen) throws IOException {
        MetadataImage image = adoption.image();
        StoreIdentity identity = image.remote().identity();
        if (adoption.foreign()) {
            adoption.replaceBackups(context.clock.millis(), context.cipher);
        } else if (seen.listed.confirms(seen.before.remote().identity())) {
            return inspect();
        }
        LOG.warn("adopting the remote store at the request of an operator");
        return after(
                establish(seen.listed, identity),
                () -> {
                    seen.listed.deleteIds();
                    return clearContestedConfig();
                });
    }

    /** Whether the metadata records a foreign history that no adoption has ended. */
    private boolean isContested() {
        MetadataImage image = log.image();
        return image.remote().identity().contested() || hasContestedConfig(image);
    }

    /** Metadata version 10 stored the conflict as a config. */
    private static boolean hasContestedConfig(MetadataImage image) {
        return image.clusterId()
                .equals(image.configs(ConfigOwner.ALL_BROKERS).get(ConfigOwner.STORE_CONTESTED));
    }

    private CompletableFuture<Void> clearContestedConfig() {
        return hasContestedConfig(log.image())
                ? configure(new ConfigEdit.Reset(ConfigOwner.STORE_CONTESTED))
                : done();
    }

    private CompletableFuture<Void> inspect() throws IOException {
        if (isContested()) {
            decide(State.FOREIGN_HISTORY, identity(), FOREIGN);
            if (identity().contested() && context.isController.getAsBoolean()) {
                objectToDeletions();
            }
            return done();
        }
        Seen seen = read();
        // The metadata of this broker may only be lagging.
        return isForeign(seen) ? after(barrier(), () -> judge(seen)) : judge(seen);
    }

    private Seen read() throws IOException {
        MetadataImage before = log.image();
        ObjectStore store = context.store.open();
        IdentityObjects listed = IdentityObjects.list(store, before.clusterId());
        boolean marksSuffice =
                verdict().state == State.CONFIRMED && listed.confirms(before.remote().identity());
        List<Backup> backups = marksSuffice ? List.of() : Backup.list(store, before.clusterId());
        boolean known = backups.isEmpty() || backups.getLast().equals(ownBackup);
        return new Seen(
                before,
                listed,
                backups,
                known ? MetadataImage.EMPTY : StoreContents.newest(store, backups));
    }

    private boolean isForeign(Seen seen) {
        MetadataImage image = log.image();
        return seen.listed.contradicts(image.remote().identity())
                || StoreContents.contradicts(seen.backedUp, image);
    }

    private CompletableFuture<Void> judge(Seen seen) throws IOException {
        StoreIdentity identity = seen.before.remote().identity();
        if (identity.id() != identity().id()) {
            return inspect();
        }
        if (isForeign(seen)) {
            return contest(seen);
        }
        if (!seen.backups.isEmpty()) {
            ownBackup = seen.backups.getLast();
        }
        if (!wasConfirmed && !restorable && isEmpty(seen.before)) {
            lookForOtherBackups(seen.listed);
        }
        boolean controls = context.isController.getAsBoolean();
        if (seen.listed.confirms(identity)) {
            decide(State.CONFIRMED, identity, "");
            return controls ? advance(seen.listed, identity) : done();
        }
        // When a store is added in a rolling restart, the controller may get it last.
        if (controls || !identity.isRecorded()) {
            return recognize(seen, identity);
        }
        decide(State.WRONG_STORE, identity, mismatch(seen.listed, identity));
        return done();
    }

    private CompletableFuture<Void> contest(Seen seen) throws IOException {
        StoreIdentity identity = identity();
        decide(State.FOREIGN_HISTORY, identity, FOREIGN);
        if (wasConfirmed && seen.listed.names().contains(IdentityObjects.label(identity))) {
            // To the clone of an idle cluster, its own start looks like a restart. Only this object
            // keeps the clone from deleting what the original needs.
            seen.listed.add(IdentityObjects.objection(identity));
        }
        return commit(identity, identity.asContested());
    }

    /**
     * Of two equal copies, the one that starts second looks outdated, although it may be the
     * original. It stops the other copy only if that copy is about to delete a remote log that this
     * one reads.
     */
    private void objectToDeletions() throws IOException {
        MetadataImage image = log.image();
        StoreIdentity identity = image.remote().identity();
        ObjectStore store = context.store.open();
        List<Backup> backups = Backup.list(store, image.clusterId());
        if (backups.isEmpty() || backups.getLast().equals(examinedBackup)) {
            return;
        }
        MetadataImage other = StoreContents.newest(store, backups);
        StoreIdentity its = other.remote().identity();
        // An adoption has chosen the other copy, and has deleted this copy's ID.
        IdentityObjects listed = IdentityObjects.list(store, image.clusterId());
        if (listed.names().contains(IdentityObjects.label(identity))
                && its.sequence() >= identity.sequence()
                && its.nonce() != identity.nonce()
                && StoreContents.endangers(store, other, image)) {
            listed.add(IdentityObjects.objection(identity));
        }
        examinedBackup = backups.getLast();
    }

    /** Accepts a store without a current identity if it holds what the metadata names. */
    private CompletableFuture<Void> recognize(Seen seen, StoreIdentity identity)
            throws IOException {
        List<String> manifests = StoreContents.manifests(seen.before);
        Optional<String> missing = StoreContents.firstMissing(seen.listed.store(), manifests);
        boolean marked = seen.listed.names().contains(IdentityObjects.mark(identity));
        if (!marked && missing.isPresent()) {
            decide(State.WRONG_STORE, identity, lacks(missing.get()));
        } else if (!marked
                && identity.isRecorded()
                && manifests.isEmpty()
                && seen.backups.isEmpty()) {
            decide(State.WRONG_STORE, identity, mismatch(seen.listed, identity));
        } else {
            // The ID is new, so that no broker continues on a store of which this one is a copy.
            return after(chooseBackups(seen), () -> establish(seen.listed, identity))
                    .exceptionallyCompose(thrown -> {
                        // All brokers of a new cluster propose its first identity, and one wins.
                        boolean recordedMeanwhile =
                                !identity.isRecorded() && identity().isRecorded();
                        return recordedMeanwhile
                                ? after(done(), this::inspect)
                                : CompletableFuture.failedFuture(thrown);
                    });
        }
        return done();
    }

    /**
     * Backs up all topics if the cluster has never used a store. This precedes the first identity,
     * without which nothing is uploaded, so no backup is complete before the choice.
     */
    private CompletableFuture<Void> chooseBackups(Seen seen) {
        MetadataImage image = seen.before;
        boolean isFirstUse =
                !image.remote().identity().isRecorded()
                        && !image.remote().isUsed()
                        && seen.backups.isEmpty();
        return isFirstUse && image.level() >= MetadataLevel.TOPIC_BACKUPS
                ? submit(new MetadataCommand.BackUpAllTopics())
                : done();
    }

    private CompletableFuture<Void> establish(IdentityObjects listed, StoreIdentity old) {
        long sequence = Math.max(old.sequence(), listed.lastSequence()) + 1;
        StoreIdentity next = new StoreIdentity(nonce() | 1, sequence, nonce(), false);
        // A controller without a quorum must not leave an unused ID at each attempt.
        return after(
                barrier(),
                () -> {
                    // The store was judged by metadata that may have been outdated.
                    requireIdentity(old);
                    listed.add(IdentityObjects.label(next));
                    return after(
                            commit(old, next),
                            () -> {
                                listed.add(IdentityObjects.mark(next));
                                decide(State.CONFIRMED, next, "");
                                return done();
                            });
                });
    }

    /** Writes the next mark if the metadata has changed since the last one. */
    private CompletableFuture<Void> advance(IdentityObjects listed, StoreIdentity identity) {
        long commands = log.image().commandCount();
        boolean written = listed.names().contains(IdentityObjects.mark(identity));
        if (written && commands == markedCommands) {
            return done();
        }
        StoreIdentity next = written ? identity.withNextMark(nonce()) : identity;
        return after(
                        written ? commit(identity, next) : done(),
                        () -> {
                            requireLabel(listed.store());
                            listed.add(IdentityObjects.mark(next));
                            markedCommands = written ? commands + 1 : -1;
                            listed.deleteMarksBefore(next.sequence() - 1);
                            return done();
                        })
                .exceptionally(thrown -> {
                    // The store stays confirmed: a full disk needs local retention most of all.
                    LOG.debug("the next history mark cannot be written (will retry)", thrown);
                    return null;
                });
    }

    private void requireLabel(ObjectStore store) throws IOException {
        StoreIdentity identity = identity();
        String key = labelKey(identity);
        if (identity.isRecorded() && !IdentityObjects.exists(store, key)) {
            failure = lacks(key);
            throw new IOException(lacks(key));
        }
    }

    private void lookForOtherBackups(IdentityObjects listed) {
        try {
            restorable = StoreContents.hasOtherBackup(listed.store(), listed.cluster());
        } catch (IOException denied) {
            LOG.debug("the other clusters in the remote store cannot be listed", denied);
        }
        if (restorable) {
            LOG.info(
                    "this cluster is empty, and the remote store has a backup of another cluster: to restore it, run 'mlog cluster restore' before you create topics");
        }
    }

    private void decide(State state, StoreIdentity identity, String problem) {
        State before = verdict.state;
        verdict = new Verdict(state, identity.id(), problem);
        failure = "";
        if (state == State.CONFIRMED) {
            wasConfirmed = true;
            if (before != state && before != State.UNKNOWN) {
                LOG.info("the remote store is confirmed again");
            }
        } else if (before != state) {
            LOG.warn(
                    "{}, so this broker does not change the store and applies no local retention: run 'mlog why cluster'",
                    problem);
        }
    }

    private CompletableFuture<Void> commit(StoreIdentity expected, StoreIdentity next) {
        return submit(new SetStoreIdentity(expected, next)).thenRun(() -> requireIdentity(next));
    }

    private CompletableFuture<Void> configure(ConfigEdit edit) {
        return submit(new SetConfigs(ConfigOwner.ALL_BROKERS, false, List.of(edit)));
    }

    private CompletableFuture<Void> submit(MetadataCommand command) {
        return log.submit(command)
                .thenAccept(result -> {
                    if (result instanceof CommandResult.Refused refused) {
                        throw refused.toException();
                    }
                });
    }

    private void requireIdentity(StoreIdentity expected) {
        if (!identity().equals(expected)) {
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "another broker has changed the identity of the remote store; retry");
        }
    }

    private <T> CompletableFuture<T> after(CompletableFuture<Void> first, Step<T> next) {
        return first.thenComposeAsync(
                ended -> {
                    try {
                        return next.run();
                    } catch (IOException thrown) {
                        return CompletableFuture.failedFuture(thrown);
                    }
                },
                context.workers);
    }

    private CompletableFuture<Void> barrier() {
        return log.barrier().thenAccept(index -> {});
    }

    /** The clone of a running machine has the same random state, but hardly the same time. */
    private long nonce() {
        return context.random.nextLong() ^ context.clock.instant().hashCode();
    }

    private StoreIdentity identity() {
        return log.image().remote().identity();
    }

    private String mismatch(IdentityObjects listed, StoreIdentity identity) {
        return listed.names().contains(IdentityObjects.label(identity))
                ? "the remote store is an outdated copy of this cluster's store"
                : lacks(labelKey(identity));
    }

    private String labelKey(StoreIdentity identity) {
        return IdentityObjects.directory(log.image().clusterId()) + IdentityObjects.label(identity);
    }

    private static String lacks(String key) {
        return "the remote store lacks this cluster's object " + key;
    }

    private static boolean isEmpty(MetadataImage image) {
        return image.topicsByName().isEmpty() && image.remote().restore().isEmpty();
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}
