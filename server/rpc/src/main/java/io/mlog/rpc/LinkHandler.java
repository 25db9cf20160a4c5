package io.mlog.rpc;

import io.mlog.protocol.AcceptMissingOffsets;
import io.mlog.protocol.AlterLink;
import io.mlog.protocol.CreateLink;
import io.mlog.protocol.DeleteLink;
import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.FenceTopics;
import io.mlog.protocol.RecopyLink;
import io.mlog.protocol.ReverseLink;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.SwitchLink;
import io.mlog.protocol.UnfenceTopics;
import io.mlog.protocol.VerifyLink;
import io.mlog.services.Services;

/** Sends the requests about links to the controller, and records their changes in the audit log. */
record LinkHandler(Services services, LinkService links) {

    void addTo(RequestHandlers requests) {
        requests.on(
                AlterLink.Request.class,
                (request, call) ->
                        change(request, call, request.dryRun(), action(request), request.name()));
        requests.on(
                CreateLink.Request.class,
                (request, call) ->
                        change(request, call, request.dryRun(), "create", request.name()));
        requests.on(
                DeleteLink.Request.class,
                (request, call) ->
                        change(
                                request,
                                call,
                                request.dryRun(),
                                request.deleteTopics() ? "delete with topics" : "delete",
                                request.name()));
        requests.on(
                RecopyLink.Request.class,
                (request, call) ->
                        change(request, call, request.dryRun(), "recopy", request.name()));
        requests.on(VerifyLink.Request.class, this::read);
        requests.on(DescribeLinks.Request.class, this::read);
        requests.on(DescribeLinkedPartitions.Request.class, this::onThisBroker);
        requests.on(SwitchLink.Request.class, this::move);
        requests.on(
                AcceptMissingOffsets.Request.class,
                (request, call) ->
                        change(
                                request,
                                call,
                                request.dryRun(),
                                "start cutover with missing offsets",
                                request.name()));
        requests.on(
                FenceTopics.Request.class,
                (request, call) ->
                        change(
                                request,
                                call,
                                false,
                                "fence topics for",
                                "of cluster " + request.forCluster()));
        requests.on(
                UnfenceTopics.Request.class,
                (request, call) ->
                        change(
                                request,
                                call,
                                request.dryRun(),
                                "unfence topics for",
                                "of cluster " + request.forCluster().orElse("*")));
        requests.on(
                ReverseLink.Request.class,
                (request, call) ->
                        change(
                                request,
                                call,
                                request.dryRun(),
                                "reverse",
                                "of cluster " + request.sourceClusterId()));
    }

    private void move(SwitchLink.Request request, Call call) {
        switch (request.action()) {
            case PLAN, POLL -> read(request, call);
            case START -> change(request, call, false, "start " + request.kind(), request.name());
            case ABORT -> change(request, call, false, "abort " + request.kind(), request.name());
        }
    }

    private static String action(AlterLink.Request request) {
        if (request.equals(AlterLink.Request.pausing(request.name(), request.pause(), false))) {
            return request.pause() ? "pause" : "resume";
        }
        return "alter";
    }

    private void onThisBroker(RpcRequest<?> request, Call call) {
        call.answerWhenDone(links.serve(request, call.caller()), response -> response);
    }

    private void read(RpcRequest<?> request, Call call) {
        if (!redirected(call)) {
            onThisBroker(request, call);
        }
    }

    private void change(
            RpcRequest<?> request, Call call, boolean dryRun, String action, String link) {
        if (dryRun) {
            read(request, call);
        } else if (!redirected(call)) {
            call.answerWhenDone(
                    call.caller()
                            .audited(action, "link " + link, links.serve(request, call.caller())),
                    response -> response);
        }
    }

    private boolean redirected(Call call) {
        return ControllerRedirect.sent(services, call, "the management of links");
    }
}
