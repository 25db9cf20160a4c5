package io.mlog.kafka.security;

import io.mlog.core.access.AccessImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.Operation;
import io.mlog.services.security.SecurityService;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** DescribeAcls: the rules that a filter matches. */
public final class DescribeAclsHandler implements ApiHandler<DescribeAclsRequestData> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.DESCRIBE_ACLS, 1, 3);

    private final SecurityService security;

    public DescribeAclsHandler(SecurityService security) {
        this.security = security;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DescribeAclsRequestData parse(Readable request, short version) {
        return new DescribeAclsRequestData(request, version);
    }

    @Override
    public void handle(DescribeAclsRequestData request, Call call) {
        KafkaAcls.refusal(security, call.caller(), Operation.DESCRIBE)
                .ifPresentOrElse(
                        refusal ->
                                call.reply(
                                        new DescribeAclsResponseData()
                                                .setErrorCode(refusal.code())
                                                .setErrorMessage(refusal.message())),
                        () ->
                                call.replyWhen(
                                        security.read()
                                                .thenApply(image -> matching(request, image))));
    }

    private static DescribeAclsResponseData matching(
            DescribeAclsRequestData request, AccessImage image) {
        AclBindingFilter filter =
                KafkaAcls.filter(
                        new DeleteAclsFilter()
                                .setResourceTypeFilter(request.resourceTypeFilter())
                                .setResourceNameFilter(request.resourceNameFilter())
                                .setPatternTypeFilter(request.patternTypeFilter())
                                .setPrincipalFilter(request.principalFilter())
                                .setHostFilter(request.hostFilter())
                                .setOperation(request.operation())
                                .setPermissionType(request.permissionType()));
        return new DescribeAclsResponseData()
                .setErrorMessage(null)
                .setResources(
                        DescribeAclsResponse.aclsResources(
                                image.acls().stream()
                                        .map(KafkaAcls::binding)
                                        .filter(filter::matches)
                                        .toList()));
    }
}
