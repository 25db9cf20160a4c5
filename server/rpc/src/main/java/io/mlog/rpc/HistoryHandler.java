package io.mlog.rpc;

import io.mlog.protocol.DescribeHistory;
import io.mlog.protocol.ListGroupLags;
import io.mlog.protocol.PartitionOffset;
import io.mlog.services.cluster.HistoryService;

/** DescribeHistory and ListGroupLags. */
record HistoryHandler(HistoryService history) {
    void addTo(RequestHandlers requests) {
        requests.on(DescribeHistory.Request.class, this::describe)
                .on(ListGroupLags.Request.class, this::lags);
    }

    private void lags(ListGroupLags.Request request, Call call) {
        call.answerWhenDone(
                history.lags(request.topic(), call.caller()),
                totals ->
                        new ListGroupLags.Response(
                                totals.stream().map(HistoryHandler::group).toList()));
    }

    private static ListGroupLags.Group group(HistoryService.GroupTotal total) {
        return new ListGroupLags.Group(
                total.group(),
                total.records(),
                total.irregular(),
                total.committedAtMs(),
                total.behind().entrySet().stream()
                        .map(each ->
                                new PartitionOffset(
                                        each.getKey().topic(),
                                        each.getKey().partition(),
                                        each.getValue()))
                        .toList());
    }

    private void describe(DescribeHistory.Request request, Call call) {
        HistoryService.Period period =
                request.day() ? HistoryService.Period.DAY : HistoryService.Period.HOUR;
        call.answerWhenDone(
                history.read(
                        new HistoryService.Selection(
                                period, request.broker(), request.topics(), request.groups()),
                        call.caller()),
                timeline ->
                        new DescribeHistory.Response(
                                timeline.startMs(),
                                period.stepMs,
                                timeline.sinceMs(),
                                timeline.incomplete(),
                                timeline.lines().stream()
                                        .map(line ->
                                                new DescribeHistory.Series(
                                                        line.metric(), line.name(), line.values()))
                                        .toList()));
    }
}
