package io.mlog.rpc;

import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.RpcRequest;
import io.mlog.services.Services;

/** Sends the requests about links to the controller, and records their changes in the audit log. */
record LinkHandler(Services services, LinkService links) {

    void addTo(RequestHandlers requests) {
        requests.on(DescribeLinks.Request.class, this::read);
        requests.on(DescribeLinkedPartitions.Request.class, this::onThisBroker);
    }

    private void onThisBroker(RpcRequest<?> request, Call call) {
        call.answerWhenDone(links.serve(request), response -> response);
    }

    private void read(RpcRequest<?> request, Call call) {
        if (!redirected(call)) {
            onThisBroker(request, call);
        }
    }

    private void change(RpcRequest<?> request, Call call, boolean dryRun, String action, String link) {
        if (dryRun) {
            read(request, call);
        } else if (!redirected(call)) {
            call.answerWhenDone(
                    call.caller().audited(action, "link " + link, links.serve(request)),
                    response -> response);
        }
    }

    private boolean redirected(Call call) {
        return ControllerRedirect.sent(services, call, "the management of links");
    }
}
