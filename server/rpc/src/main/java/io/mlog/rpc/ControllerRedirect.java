package io.mlog.rpc;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.protocol.ErrorResponse;
import io.mlog.services.Services;
import java.util.Optional;

/** Sends clients to the controller for the work that runs there. */
final class ControllerRedirect {
    private ControllerRedirect() {}

    /**
     * Responds with the controller's address, if another broker is known to be the controller.
     *
     * @param work the subject of the message, such as "the balancer"
     */
    static boolean sent(Services services, Call call, String work) {
        MetadataImage image = services.topics().metadata();
        Optional<ErrorResponse> elsewhere =
                services.broker()
                        .raftLeaderNodeId()
                        .flatMap(image::broker)
                        .filter(controller -> controller.id() != services.broker().brokerId())
                        .flatMap(controller ->
                                new AdvertisedNodes(services.broker(), image, call)
                                        .address(controller.id())
                                        .map(address ->
                                                ErrorResponse.notController(
                                                        work
                                                                + " runs on the controller, which is "
                                                                + controller.nodeId(),
                                                        address)));
        elsewhere.ifPresent(call::answer);
        return elsewhere.isPresent();
    }
}
