package io.mlog.kafka.security;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.Refusal;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.Plural;
import io.mlog.services.security.SecurityService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsResponse;

/**
 * DeleteAcls: removes the rules that the filters match, and tells each under the first filter that
 * does.
 */
public final class DeleteAclsHandler implements ApiHandler<DeleteAclsRequestData> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.DELETE_ACLS, 1, 3);

    /**
     * Each filter is compared with every rule; so many comparisons take some tens of milliseconds.
     */
    private static final long MAX_COMPARISONS = 5_000_000;

    private final SecurityService security;

    public DeleteAclsHandler(SecurityService security) {
        this.security = security;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DeleteAclsRequestData parse(Readable request, short version) {
        return new DeleteAclsRequestData(request, version);
    }

    @Override
    public void handle(DeleteAclsRequestData request, Call call) {
        Optional<Refusal> refusal = KafkaAcls.refusal(security, call.caller(), Operation.ALTER);
        call.replyWhen(
                refusal.isPresent()
                        ? delete(request, Set.of(), refusal, call)
                        : security.read()
                                .thenCompose(image ->
                                        delete(
                                                request,
                                                image.acls(),
                                                tooMany(request, image),
                                                call)));
    }

    private static Optional<Refusal> tooMany(DeleteAclsRequestData request, AccessImage image) {
        long most = MAX_COMPARISONS / Math.max(1, image.acls().size());
        return request.filters().size() <= most
                ? Optional.empty()
                : Optional.of(
                        new Refusal(
                                ErrorCode.POLICY_VIOLATION,
                                "with %s in the cluster, a request can have at most %s; send the rest in another request"
                                        .formatted(
                                                Plural.of(image.acls().size(), "ACL"),
                                                Plural.of(most, "filter"))));
    }

    private CompletableFuture<DeleteAclsResponseData> delete(
            DeleteAclsRequestData request, Set<Acl> all, Optional<Refusal> ofAll, Call call) {
        Map<AclBinding, Acl> left = new LinkedHashMap<>();
        all.forEach(acl -> left.put(KafkaAcls.binding(acl), acl));
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        AccessChanges changes = new AccessChanges(security, ofAll);
        for (DeleteAclsFilter filter : request.filters()) {
            DeleteAclsFilterResult result = new DeleteAclsFilterResult().setErrorMessage(null);
            response.filterResults().add(result);
            changes.add(
                    () -> take(KafkaAcls.filter(filter), left, result),
                    refusal ->
                            result.setErrorCode(refusal.code())
                                    .setErrorMessage(refusal.message())
                                    .setMatchingAcls(List.of()));
        }
        return changes.make(call.caller(), false, response);
    }

    private static List<AccessEdit> take(
            AclBindingFilter filter, Map<AclBinding, Acl> left, DeleteAclsFilterResult result) {
        List<AccessEdit> edits = new ArrayList<>();
        for (AclBinding binding : left.keySet().stream().filter(filter::matches).toList()) {
            edits.add(new AccessEdit.RemoveAcl(Objects.requireNonNull(left.remove(binding))));
            result.matchingAcls().add(DeleteAclsResponse.matchingAcl(binding, ApiError.NONE));
        }
        return edits;
    }
}
