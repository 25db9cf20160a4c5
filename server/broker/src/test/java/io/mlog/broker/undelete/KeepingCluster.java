package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.fixtures.FakeTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.services.topics.KeptFiles;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The real metadata rules and the service of broker 1, with the kept files of three brokers. */
final class KeepingCluster implements MetadataLog, BrokerClient {
    static final long NOW_MS = 1_000_000;

    final List<KeptReplica> files = new ArrayList<>();
    final Set<Integer> silent = new HashSet<>();
    final Set<Integer> failingToPrepare = new HashSet<>();
    final List<Integer> prepared = new ArrayList<>();
    final List<ReturnPlan.Copy> copied = new ArrayList<>();
    final List<Set<TopicId>> overviews = new ArrayList<>();
    boolean failingToCopy;
    CommandAdmission admission = CommandAdmission.ALL;

    /** Whether commands are applied without a response, as when the controller fails. */
    boolean losesResults;

    private final MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
    private final FakeTopics topics =
            new FakeTopics() {
                @Override
                public MetadataImage metadata() {
                    return image();
                }
            };
    private long nextId = 1;

    final Undeletions service =
            new Undeletions(
                    this,
                    topics,
                    new Brokers(1, local(1), this),
                    "_schemas",
                    () -> NOW_MS,
                    Runnable::run);

    KeepingCluster(int metadataVersion) {
        apply(new MetadataCommand.CreateCluster("cluster", metadataVersion));
        for (int id = 1; id <= 3; id++) {
            HostPort address = new HostPort("broker", id);
            apply(
                    new MetadataCommand.RegisterBroker(
                            "node-" + id,
                            "directory-" + id,
                            1,
                            null,
                            address,
                            address,
                            null,
                            MetadataLevel.told("0.4.0", "abc")));
            apply(new MetadataCommand.UnfenceBroker(id, 1, List.of()));
        }
    }

    /** Creates a topic with one partition. */
    TopicId create(String name, Integer... replicas) {
        return create(name, List.of(List.of(replicas)));
    }

    TopicId create(String name, List<List<Integer>> replicas) {
        TopicId id = newId();
        apply(
                new MetadataCommand.CreateTopic(
                        name,
                        id,
                        MetadataCommand.DEFAULT,
                        MetadataCommand.DEFAULT,
                        replicas,
                        Map.of()));
        return id;
    }

    /** Creates and deletes a topic, of which each replica keeps ten records. */
    TopicId deleted(String name, Integer... replicas) {
        TopicId id = create(name, replicas);
        apply(new MetadataCommand.DeleteTopic(name, id));
        keep(id, name, KeptReplica.Kind.DELETED, replicas);
        return id;
    }

    TopicId setAside(String name, KeptReplica.Kind kind, Integer... brokers) {
        TopicId id = newId();
        keep(id, name, kind, brokers);
        return id;
    }

    void keep(TopicId id, String name, KeptReplica.Kind kind, Integer... brokers) {
        for (int broker : brokers) {
            files.add(new KeptReplica(broker, id, name, 0, kind, 0, 10, 10, false, 0, 100));
        }
    }

    CommandResult apply(MetadataCommand command) {
        return Brokers.done(machine.apply(image().appliedIndex() + 1, command));
    }

    /** Scattered, so that the order of IDs is not the order of creation. */
    private TopicId newId() {
        return new TopicId(nextId * 0x9E3779B97F4A7C15L, nextId++);
    }

    private LocalFiles local(int broker) {
        KeptFiles own =
                new KeptFiles() {
                    @Override
                    public CompletableFuture<List<KeptReplica>> list(Set<TopicId> ids) {
                        return read(ids::contains);
                    }

                    private CompletableFuture<List<KeptReplica>> read(Predicate<TopicId> wanted) {
                        return CompletableFuture.completedFuture(
                                files.stream()
                                        .filter(log -> log.brokerId() == broker)
                                        .filter(log -> wanted.test(log.id()))
                                        .toList());
                    }

                    @Override
                    public CompletableFuture<List<KeptReplica>> verify(TopicId id) {
                        return list(Set.of(id));
                    }

                    @Override
                    public CompletableFuture<List<KeptReplica>> overview(Set<TopicId> entries) {
                        overviews.add(entries);
                        return read(
                                id -> entries.contains(id) || LocalFiles.isSetAside(image(), id));
                    }

                    @Override
                    public CompletableFuture<Set<TopicId>> wouldDrop(Set<TopicId> topics) {
                        throw new UnsupportedOperationException();
                    }

                    @Override
                    public CompletableFuture<Void> copy(TopicId id, List<ReturnPlan.Copy> copies) {
                        if (failingToCopy) {
                            return failed(ErrorCode.STORAGE_ERROR, "the source has stopped");
                        }
                        copied.addAll(copies);
                        return CompletableFuture.completedFuture(null);
                    }

                    @Override
                    public CompletableFuture<Chunk> read(
                            TopicIdPartition partition, long offset, int position) {
                        throw new UnsupportedOperationException();
                    }

                    @Override
                    public CompletableFuture<Void> prepare(TopicId id) {
                        if (failingToPrepare.contains(broker)) {
                            return failed(ErrorCode.STORAGE_ERROR, "the disk has failed");
                        }
                        prepared.add(broker);
                        return CompletableFuture.completedFuture(null);
                    }

                    @Override
                    public CompletableFuture<Void> discard(TopicId id) {
                        files.removeIf(log -> log.brokerId() == broker && log.id().equals(id));
                        return CompletableFuture.completedFuture(null);
                    }
                };
        return new LocalFiles(broker, own, topics, Runnable::run);
    }

    private static <T> CompletableFuture<T> failed(ErrorCode code, String message) {
        return CompletableFuture.failedFuture(new MlogException(code, message));
    }

    @Override
    public <R extends RpcResponse> CompletableFuture<R> call(
            Lane lane, Route route, RpcRequest<R> request, int timeoutMs) {
        int broker = route.address().port();
        if (silent.contains(broker)) {
            return failed(ErrorCode.REQUEST_TIMED_OUT, "no response");
        }
        CompletableFuture<? extends RpcResponse> response =
                request instanceof SurveyKeptFiles.Request survey
                        ? local(broker).survey(survey)
                        : local(broker).change((ChangeKeptFiles.Request) request);
        return response.thenApply(request.responseType()::cast);
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        CommandResult result = machine.apply(image().appliedIndex() + 1, command);
        return losesResults
                ? failed(ErrorCode.REQUEST_TIMED_OUT, "the outcome is unknown")
                : CompletableFuture.completedFuture(result);
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return CompletableFuture.completedFuture(appliedIndex());
    }

    @Override
    public MetadataImage image() {
        return machine.image();
    }

    @Override
    public CommandAdmission admission() {
        return admission;
    }

    @Override
    public <R> CompletableFuture<R> send(Lane lane, Route route, PeerRequest<R> request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void execute(Lane lane, Runnable task) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean authenticates() {
        return true;
    }

    @Override
    public Leadership leadership() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
