package io.mlog.kafka.security;

import io.mlog.core.access.AccessEdit;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.Operation;
import io.mlog.services.security.SecurityService;
import java.util.List;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/** CreateAcls: adds rules; one that exists already is no error. */
public final class CreateAclsHandler implements ApiHandler<CreateAclsRequestData> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.CREATE_ACLS, 1, 3);

    private final SecurityService security;

    public CreateAclsHandler(SecurityService security) {
        this.security = security;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public CreateAclsRequestData parse(Readable request, short version) {
        return new CreateAclsRequestData(request, version);
    }

    @Override
    public void handle(CreateAclsRequestData request, Call call) {
        CreateAclsResponseData response = new CreateAclsResponseData();
        AccessChanges changes =
                new AccessChanges(
                        security, KafkaAcls.refusal(security, call.caller(), Operation.ALTER));
        for (AclCreation creation : request.creations()) {
            AclCreationResult result = new AclCreationResult().setErrorMessage(null);
            response.results().add(result);
            changes.add(
                    () -> List.of(new AccessEdit.AddAcl(KafkaAcls.of(creation))),
                    refusal ->
                            result.setErrorCode(refusal.code()).setErrorMessage(refusal.message()));
        }
        call.replyWhen(changes.make(call.caller(), false, response));
    }
}
