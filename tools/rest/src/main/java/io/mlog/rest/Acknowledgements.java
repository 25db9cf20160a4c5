package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.protocol.ShareAcknowledge.Action;
import io.mlog.services.RecordApi;
import io.mlog.services.RecordApi.Response;
import io.mlog.services.text.JsonText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies one action to the receipts of a request. Each receipt succeeds or fails by itself.
 * Blocks; owned by the request's thread.
 */
final class Acknowledgements {
    /** A broker takes only a limited number of requests from one connection. */
    private static final int MAX_IN_FLIGHT = 32;

    private final AdminClient admin;
    private final String group;
    private final String topic;
    private final Map<Receipt, Problem> failures = new HashMap<>();
    private int lockDurationMs;

    /** The receipts that one request to a leader can contain. */
    private record Source(TopicId topicId, int partition, String holderId) {}

    private record Failed(int index, int status, String code, String detail) {}

    Acknowledgements(AdminClient admin, String group, String topic) {
        this.admin = admin;
        this.group = group;
        this.topic = topic;
    }

    Response respond(Route route, RecordApi.Request request, Query query) {
        Action action = Action.valueOf(route.name());
        List<Receipt> receipts = PostedReceipts.of(request.body(), query, group);
        apply(receipts, action);
        long acknowledged = receipts.stream().filter(each -> !failures.containsKey(each)).count();
        if (!failures.isEmpty()) {
            throw failure(receipts).with("acknowledged", acknowledged);
        }
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("acknowledged", acknowledged);
        if (action == Action.RENEW) {
            result.put("lockDurationMs", lockDurationMs);
        }
        return Response.of(200, "application/json", JsonText.of(result) + "\n");
    }

    /**
     * The response has the highest status, so that a client retries if any failure is temporary.
     */
    private Problem failure(List<Receipt> receipts) {
        List<Failed> failed = new ArrayList<>();
        for (int i = 0; i < receipts.size(); i++) {
            Problem problem = failures.get(receipts.get(i));
            if (problem != null) {
                failed.add(
                        new Failed(i, problem.status(), problem.code().name(), problem.detail()));
            }
        }
        Failed worst = failed.stream().max(Comparator.comparingInt(Failed::status)).orElseThrow();
        return new Problem(worst.status, ErrorCode.valueOf(worst.code), worst.detail)
                .with("failed", failed);
    }

    /** A leader applies a request as a whole, so after a lost lock the others are sent singly. */
    void apply(List<Receipt> receipts, Action action) {
        List<List<Receipt>> together =
                List.copyOf(
                        receipts.stream()
                                .distinct()
                                .sorted(Comparator.comparingLong(Receipt::offset))
                                .collect(
                                        Collectors.groupingBy(each ->
                                                new Source(
                                                        each.topicId(),
                                                        each.partition(),
                                                        each.holderId())))
                                .values());
        send(together, action);
        send(
                together.stream()
                        .filter(some -> some.size() > 1 && isLost(failures.get(some.getFirst())))
                        .flatMap(List::stream)
                        .map(List::of)
                        .toList(),
                action);
    }

    private static boolean isLost(@Nullable Problem problem) {
        return problem != null && problem.code() == ErrorCode.INVALID_RECORD_STATE;
    }

    private void send(List<List<Receipt>> requests, Action action) {
        for (int start = 0; start < requests.size(); start += MAX_IN_FLIGHT) {
            List<List<Receipt>> some =
                    requests.subList(start, Math.min(requests.size(), start + MAX_IN_FLIGHT));
            List<CompletableFuture<ShareAcknowledge.Response>> results =
                    some.stream().map(each -> request(each, action)).toList();
            for (int i = 0; i < some.size(); i++) {
                try {
                    lockDurationMs = Problem.await(results.get(i)).lockDurationMs();
                    some.get(i).forEach(failures::remove);
                } catch (Problem problem) {
                    some.get(i)
                            .forEach(receipt -> failures.put(receipt, explained(problem, receipt)));
                }
            }
        }
    }

    private CompletableFuture<ShareAcknowledge.Response> request(
            List<Receipt> receipts, Action action) {
        List<ShareAcknowledge.Offsets> ranges = new ArrayList<>();
        for (Receipt each : receipts) {
            boolean adjacent = !ranges.isEmpty() && ranges.getLast().last() == each.offset() - 1;
            ranges.add(
                    new ShareAcknowledge.Offsets(
                            adjacent ? ranges.removeLast().first() : each.offset(),
                            each.offset(),
                            action));
        }
        Receipt first = receipts.getFirst();
        return admin.records()
                .acknowledge(
                        group,
                        first.holderId(),
                        new ShareAcknowledge.Partition(
                                topic, first.partition(), Optional.of(first.topicId()), ranges));
    }

    private Problem explained(Problem problem, Receipt receipt) {
        return switch (problem.code()) {
            case INVALID_RECORD_STATE ->
                    new Problem(
                            409,
                            problem.code(),
                            ("the receipt no longer locks offset %d of %s-%d: the lock has expired, the leader has changed,"
                                            + " or the receipt was already used (%s)")
                                    .formatted(
                                            receipt.offset(),
                                            topic,
                                            receipt.partition(),
                                            problem.detail()));
            case UNKNOWN_TOPIC_ID -> new Problem(410, problem.code(), problem.detail());
            default -> problem;
        };
    }
}
