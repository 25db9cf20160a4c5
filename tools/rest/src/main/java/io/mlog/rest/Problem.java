package io.mlog.rest;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.http.Http;
import io.mlog.services.http.HttpSender;
import io.mlog.services.http.RecordApi;
import java.nio.BufferOverflowException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An error response in the form of RFC 9457. It has no stack trace, because it is expected. */
final class Problem extends RuntimeException {
    /** The member that an error has if the topic exists, but the partition does not. */
    static final String PARTITION_COUNT = "partitionCount";

    private static final Logger LOG = LoggerFactory.getLogger(Problem.class);
    private static final long serialVersionUID = 1L;
    private static final int MAX_DETAIL_CHARS = 2000;

    private final int status;
    private final ErrorCode code;
    private final Map<String, Object> members = new LinkedHashMap<>();

    Problem(int status, ErrorCode code, String detail) {
        this(status, code, detail, null);
    }

    private Problem(int status, ErrorCode code, String detail, @Nullable Throwable cause) {
        super(
                detail.length() <= MAX_DETAIL_CHARS
                        ? detail
                        : detail.substring(0, MAX_DETAIL_CHARS) + "...",
                cause,
                false,
                false);
        this.status = status;
        this.code = code;
        members.put("code", code.name());
    }

    static Problem invalid(String detail) {
        return new Problem(400, ErrorCode.INVALID_REQUEST, detail);
    }

    static Problem tooLarge(String detail) {
        return new Problem(413, ErrorCode.RECORD_LIST_TOO_LARGE, detail);
    }

    static Problem busy(String detail) {
        return new Problem(503, ErrorCode.REQUEST_TIMED_OUT, detail);
    }

    /** Logs an internal error. */
    static Problem of(Throwable failure) {
        return switch (MlogException.causeOf(failure)) {
            case Problem problem -> problem;
            case MlogException error ->
                    new Problem(statusOf(error.code()), error.code(), error.reason(), error);
            case InterruptedException _ -> busy("the broker is stopping");
            default -> {
                LOG.error("an HTTP request for records failed", failure);
                yield new Problem(
                        500,
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        "internal error; see the broker's log for details");
            }
        };
    }

    /** Waits for the result, or throws its failure as a problem. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw of(e.getCause() == null ? e : e.getCause());
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** The same, but gives up when the caller has gone. */
    static <T> T await(CompletableFuture<T> future, HttpSender caller) {
        await(CompletableFuture.anyOf(future, caller.finished()));
        checkConnected(caller);
        return await(future);
    }

    /** Ends the work for a client that has gone, which may already have repeated its request. */
    static void checkConnected(HttpSender caller) {
        if (caller.finished().isDone()) {
            throw busy("the client has disconnected");
        }
    }

    static Problem interrupted(InterruptedException interruption) {
        Thread.currentThread().interrupt();
        return of(interruption);
    }

    private static int statusOf(ErrorCode code) {
        return switch (code) {
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED ->
                    403;
            case UNKNOWN_TOPIC_OR_PARTITION, RESOURCE_NOT_FOUND -> 404;
            case NON_EMPTY_GROUP, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND, GROUP_MAX_SIZE_REACHED ->
                    409;
            case MISPLACED_KEYS -> 409;
            case OFFSET_OUT_OF_RANGE -> 410;
            case CONDITION_FAILED -> 412;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> 413;
            case INVALID_RECORD, INVALID_TIMESTAMP, ID_REUSED -> 422;
            case UNKNOWN_SERVER_ERROR, CORRUPT_MESSAGE, SASL_AUTHENTICATION_FAILED, TLS_FAILED ->
                    500;
            case BROKER_NOT_AVAILABLE -> 503;
            default -> code.retriable() ? 503 : 400;
        };
    }

    /** Whether a response above the client's frame limit has ended the request's connection. */
    boolean exceedsFrame() {
        return getCause() instanceof MlogException error
                && Stream.of(error.getSuppressed())
                        .anyMatch(BufferOverflowException.class::isInstance);
    }

    int status() {
        return status;
    }

    ErrorCode code() {
        return code;
    }

    String detail() {
        return String.valueOf(getMessage());
    }

    /** Adds a member to the JSON object. */
    Problem with(String name, Object value) {
        members.put(name, value);
        return this;
    }

    /**
     * The same error for one record of a request, which is counted from 0, on a line of its body.
     */
    Problem at(int index, int line) {
        String place = line > 0 ? "line " + line : "record " + index;
        Problem located = new Problem(status, code, place + ": " + detail()).with("index", index);
        members.forEach(located.members::putIfAbsent);
        return line > 0 ? located.with("line", line) : located;
    }

    /** Adds the members that REST Proxy's clients read. 40402 means an unknown partition. */
    Problem forRestProxy() {
        return with("error_code", status * 100 + (members.containsKey(PARTITION_COUNT) ? 2 : 1))
                .with("message", detail());
    }

    String json() {
        return RecordApi.problem(status, detail(), members);
    }

    Http.Response response() {
        Http.Response response = Http.Response.of(status, RecordApi.PROBLEM_TYPE, json() + "\n");
        return status == 503 ? response.with("retry-after", "1") : response;
    }
}
