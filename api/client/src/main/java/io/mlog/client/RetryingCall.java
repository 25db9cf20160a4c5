package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DeleteGroup;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FindRaftLeader;
import io.mlog.protocol.FindTopicLeader;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.ShareAcknowledge;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One request with its retries: attempt, evaluate the reply, wait, attempt again. Owned by the
 * event loop.
 *
 * <p>NOT_LEADER and NOT_COORDINATOR with an address are followed at once, {@value #MAX_REDIRECTS}
 * times in a row at most; without one the leader is looked up. Every other temporary error is
 * retried after a wait. When several nodes could answer, each one has less time than the whole
 * request, so that a stopped or disconnected node does not block it.
 *
 * <p>At the deadline the last problem is reported, with its own code when it was a reply. A last
 * attempt that had little time and got no answer does not replace an earlier reply.
 */
final class RetryingCall<R extends RpcResponse> {
    private static final int MAX_REDIRECTS = 3;

    /**
     * A fetch is retried at first, because records that were read ahead may still fill the heap.
     */
    private static final int MAX_OUT_OF_MEMORY = 3;

    /** Retries cause no notice for this long, which covers a leader change or a quick restart. */
    static final long NOTICE_MS = 5000;

    /** An attempt with less time than this proves nothing when it gets no answer. */
    static final long LITTLE_MS = 1000;

    private final ClusterCaller caller;
    private final RpcRequest<R> request;
    private final Route route;
    private final Optional<TopicPartition> partition;
    private final RetryPolicy retryPolicy;
    private final Deadline deadline;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private Optional<HostPort> redirect = Optional.empty();
    private int redirects;
    private int failures;
    private int outOfMemory;
    private boolean noticed;
    private boolean hurried;
    private boolean wasReply;

    /** Whether a node may have carried out an attempt whose answer was lost. */
    private boolean maybeDone;

    /** Whether a leader may have appended the records of an attempt that it reported as failed. */
    private boolean maybeAppended;

    private MlogException lastProblem =
            new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT, "the timeout expired before the first attempt");

    RetryingCall(
            ClusterCaller caller,
            RpcRequest<R> request,
            Route route,
            RetryPolicy retryPolicy,
            Deadline deadline) {
        this.caller = caller;
        this.request = request;
        this.route = route;
        this.partition = partitionOf(route);
        this.retryPolicy = retryPolicy;
        this.deadline = deadline;
    }

    CompletableFuture<R> result() {
        return result;
    }

    /** Makes the first attempt, or the next. */
    void attempt() {
        SafeCallbacks.run(this::attemptNow, result::completeExceptionally);
    }

    private void attemptNow() {
        if (result.isDone()) {
            return;
        }
        if (deadline.hasPassed()) {
            giveUp();
            return;
        }
        Optional<HostPort> known = redirect.or(this::knownAddress);
        if (known.isPresent()) {
            send(known.get(), deadline.remainingMs());
        } else if (route instanceof Route.Probed) {
            probe();
        } else if (partition.isEmpty()) {
            send(
                    caller.nodes().any(),
                    retryPolicy == RetryPolicy.ALWAYS ? patienceMs() : deadline.remainingMs());
        } else {
            findLeader(partition.get());
        }
    }

    private Optional<HostPort> knownAddress() {
        if (route instanceof Route.Leader leader) {
            return caller.nodes().leader(leader.partition());
        }
        if (route instanceof Route.Replica replica) {
            return caller.nodes().replica(replica.partition());
        }
        return route instanceof Route.Coordinator coordinator
                ? caller.nodes().coordinator(coordinator.group())
                : Optional.empty();
    }

    private static Optional<TopicPartition> partitionOf(Route route) {
        if (route instanceof Route.Leader leader) {
            return Optional.of(leader.partition());
        }
        return route instanceof Route.Replica replica
                ? Optional.of(replica.partition())
                : Optional.empty();
    }

    private long patienceMs() {
        return Math.min(caller.patienceMs(failures), deadline.remainingMs());
    }

    private void send(HostPort address, long timeoutMs) {
        hurried = timeoutMs < LITTLE_MS;
        caller.once(address, request, timeoutMs)
                .whenComplete(loudly((reply, failure) -> settle(address, reply, failure)));
    }

    private void probe() {
        HostPort address = caller.nodes().any();
        long timeoutMs = patienceMs();
        hurried = timeoutMs < LITTLE_MS;
        caller.once(address, new FindRaftLeader.Request(), timeoutMs)
                .whenComplete(
                        loudly((reply, failure) -> {
                            if (failure == null) {
                                send(address, deadline.remainingMs());
                            } else {
                                lookUpFailed(address, failure);
                            }
                        }));
    }

    private void findLeader(TopicPartition of) {
        HostPort address = caller.nodes().any();
        long timeoutMs = patienceMs();
        hurried = timeoutMs < LITTLE_MS;
        caller.once(address, new FindTopicLeader.Request(of.topic(), of.partition()), timeoutMs)
                .whenComplete(
                        loudly((reply, failure) -> {
                            if (reply instanceof FindTopicLeader.Response found) {
                                caller.nodes().leads(of, found.leaderAddr());
                                send(found.leaderAddr(), deadline.remainingMs());
                            } else if (reply instanceof ErrorResponse error) {
                                refused(address, error);
                            } else {
                                lookUpFailed(address, failure);
                            }
                        }));
    }

    private void lookUpFailed(HostPort address, @Nullable Throwable failure) {
        caller.nodes().failed(address);
        if (failure != null && MlogException.causeOf(failure) instanceof MlogException refusal) {
            result.completeExceptionally(refusal);
            return;
        }
        noAnswer(failure == null ? address + " sent an invalid response" : message(failure));
        tryLater();
    }

    private void settle(
            HostPort address, @Nullable RpcResponse reply, @Nullable Throwable failure) {
        if (failure != null) {
            failed(address, MlogException.causeOf(failure));
        } else if (reply instanceof ErrorResponse error) {
            refused(address, error);
        } else if (reply instanceof ShareAcknowledge.Response acknowledged
                && acknowledged.partitions().size() == 1
                && acknowledged.partitions().get(0).error().isPresent()) {
            acknowledgementFailed(address, acknowledged.partitions().get(0).error().get());
        } else if (request.responseType().isInstance(reply)) {
            result.complete(request.responseType().cast(reply));
        } else {
            result.completeExceptionally(
                    new MlogException(
                            ErrorCode.UNKNOWN_SERVER_ERROR,
                            address + " sent the wrong type of response to " + request.type()));
        }
    }

    /** The ID of a deleted topic never becomes valid again. */
    private void acknowledgementFailed(HostPort address, Refusal error) {
        boolean retriable = error.code().retriable() && error.code() != ErrorCode.UNKNOWN_TOPIC_ID;
        refused(
                address,
                new ErrorResponse(error.code(), error.message(), Optional.empty(), retriable));
    }

    private void failed(HostPort address, Throwable failure) {
        caller.nodes().failed(address);
        leaveReplica();
        if (!(failure instanceof AttemptFailedException attempt)) {
            result.completeExceptionally(failure);
            return;
        }
        if (attempt.isOutOfMemory()
                && request instanceof FetchBatch.Request
                && ++outOfMemory == MAX_OUT_OF_MEMORY) {
            result.completeExceptionally(
                    new MlogException(ErrorCode.MESSAGE_TOO_LARGE, message(attempt)));
            return;
        }
        redirect = Optional.empty();
        noAnswer(message(attempt));
        maybeDone |= attempt.maybeSent();
        if (attempt.maybeSent() && retryPolicy == RetryPolicy.IF_NOT_SENT) {
            MlogException lost =
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            message(attempt)
                                    + "; "
                                    + request.type()
                                    + " may or may not have been applied: check the result before you retry");
            Optional.ofNullable(attempt.getCause()).ifPresent(lost::addSuppressed);
            result.completeExceptionally(lost);
            return;
        }
        tryLater();
    }

    private void noAnswer(String problem) {
        if (!(hurried && wasReply)) {
            lastProblem = new MlogException(ErrorCode.REQUEST_TIMED_OUT, problem);
            wasReply = false;
        }
    }

    private void refused(HostPort address, ErrorResponse error) {
        wasReply = true;
        lastProblem = new MlogException(error.code(), error.message());
        maybeAppended |=
                error.code() == ErrorCode.NOT_LEADER
                        || error.code() == ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
        if (error.code() == ErrorCode.CONDITION_FAILED && maybeAppended) {
            // The record may conflict with its own earlier attempt.
            result.completeExceptionally(
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "the write was interrupted by a change of the leader or the ISR, and may or may not have been applied: read the key before you retry"));
        } else if (error.code() == ErrorCode.NOT_LEADER
                || error.code() == ErrorCode.REPLICA_NOT_AVAILABLE) {
            leaveReplica();
            followLeader(address, error.leader());
        } else if (error.code() == ErrorCode.NOT_COORDINATOR
                && route instanceof Route.Coordinator coordinator) {
            Optional<HostPort> elsewhere = error.leader().filter(other -> !other.equals(address));
            caller.nodes().coordinatorRefused(coordinator.group(), address, elsewhere);
            follow(elsewhere);
        } else if (error.code() == ErrorCode.NOT_COORDINATOR && route instanceof Route.Any) {
            follow(error.leader().filter(other -> !other.equals(address)));
        } else if (error.code() == ErrorCode.NOT_CONTROLLER && error.leader().isPresent()) {
            follow(error.leader().filter(other -> !other.equals(address)));
        } else if (error.code() == ErrorCode.CORRUPT_MESSAGE) {
            // Damage on a disk is permanent; the next call may find another replica without it.
            leaveReplica();
            result.completeExceptionally(lastProblem);
        } else if (maybeDone
                && request instanceof DeleteGroup.Request
                && error.code() == ErrorCode.GROUP_ID_NOT_FOUND) {
            // The group was there for the attempt before, which has deleted it.
            result.complete(request.responseType().cast(new DeleteGroup.Response(true)));
        } else if (mayPass(error)) {
            maybeDone |= isMaybeDone(error);
            redirect = Optional.empty();
            tryLater();
        } else {
            result.completeExceptionally(lastProblem);
        }
    }

    private void leaveReplica() {
        if (route instanceof Route.Replica replica) {
            caller.nodes().replicaFailed(replica.partition());
        }
    }

    /** An internal error ends the call. */
    private <T> BiConsumer<T, Throwable> loudly(BiConsumer<T, @Nullable Throwable> action) {
        return SafeCallbacks.callback(action, result::completeExceptionally);
    }

    private boolean mayPass(ErrorResponse error) {
        if (isMaybeDone(error) && retryPolicy == RetryPolicy.IF_NOT_SENT) {
            return false;
        }
        return error.retriable() && error.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static boolean isMaybeDone(ErrorResponse error) {
        return error.code() == ErrorCode.REQUEST_TIMED_OUT
                || error.code() == ErrorCode.STORAGE_ERROR;
    }

    private void followLeader(HostPort from, Optional<HostPort> to) {
        Optional<HostPort> elsewhere = to.filter(leader -> !leader.equals(from));
        partition.ifPresent(of -> caller.nodes().leaderRefused(of, from, elsewhere));
        if (redirects == MAX_REDIRECTS) {
            partition.ifPresent(caller.nodes()::forgetLeader);
        }
        follow(elsewhere);
    }

    private void follow(Optional<HostPort> elsewhere) {
        redirect = Optional.empty();
        if (elsewhere.isEmpty() || route instanceof Route.Replica || redirects == MAX_REDIRECTS) {
            redirects = 0;
            tryLater();
            return;
        }
        redirects++;
        redirect = elsewhere;
        attempt();
    }

    private void tryLater() {
        failures++;
        long waitMs = Math.min(caller.backoff().delayMs(failures), deadline.remainingMs());
        if (waitMs == 0) {
            giveUp();
        } else {
            noticeOnce();
            caller.loop().schedule(this::attempt, waitMs, TimeUnit.MILLISECONDS);
        }
    }

    private void noticeOnce() {
        long left = deadline.remainingMs();
        if (!noticed && deadline.allowedMs() - left >= NOTICE_MS) {
            noticed = true;
            caller.noticeRetry(
                    "%s failed, retrying for another %s ms: %s"
                            .formatted(request.type(), left, lastProblem.reason()));
        }
    }

    private void giveUp() {
        result.completeExceptionally(
                new MlogException(
                        lastProblem.code(),
                        "%s did not succeed within %s ms: %s"
                                .formatted(
                                        request.type(),
                                        deadline.allowedMs(),
                                        lastProblem.reason())));
    }

    private static String message(Throwable failure) {
        return String.valueOf(MlogException.causeOf(failure).getMessage());
    }
}
