package io.mlog.kafka.security;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.Refusal;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ScramMechanism;
import io.mlog.services.security.SecurityService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * AlterUserScramCredentials: removes and sets credentials, all of a user's or none. The client has
 * salted the password.
 */
public final class AlterUserScramCredentialsHandler
        implements ApiHandler<AlterUserScramCredentialsRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0);

    private final SecurityService security;

    public AlterUserScramCredentialsHandler(SecurityService security) {
        this.security = security;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public AlterUserScramCredentialsRequestData parse(Readable request, short version) {
        return new AlterUserScramCredentialsRequestData(request, version);
    }

    @Override
    public void handle(AlterUserScramCredentialsRequestData request, Call call) {
        Optional<Refusal> refusal = Refusal.unlessAllowedOnCluster(call.caller(), Operation.ALTER);
        call.replyWhen(
                refusal.isPresent()
                        ? alter(request, AccessImage.EMPTY, refusal, call)
                        : security.read()
                                .thenCompose(image -> alter(request, image, refusal, call)));
    }

    private CompletableFuture<AlterUserScramCredentialsResponseData> alter(
            AlterUserScramCredentialsRequestData request,
            AccessImage image,
            Optional<Refusal> ofAll,
            Call call) {
        Map<String, List<Supplier<AccessEdit>>> byUser = new LinkedHashMap<>();
        for (ScramCredentialDeletion each : request.deletions()) {
            byUser.computeIfAbsent(each.name(), _ -> new ArrayList<>())
                    .add(() -> removal(each, image));
        }
        for (ScramCredentialUpsertion each : request.upsertions()) {
            byUser.computeIfAbsent(each.name(), _ -> new ArrayList<>()).add(() -> setting(each));
        }
        var response = new AlterUserScramCredentialsResponseData();
        AccessChanges changes = new AccessChanges(security, ofAll);
        byUser.forEach((user, edits) -> {
            var result =
                    new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
                            .setUser(user)
                            .setErrorMessage(null);
            response.results().add(result);
            changes.add(
                    () -> edits.stream().map(Supplier::get).toList(),
                    refusal ->
                            result.setErrorCode(refusal.code()).setErrorMessage(refusal.message()));
        });
        return changes.make(call.caller(), false, response);
    }

    private static AccessEdit removal(ScramCredentialDeletion deletion, AccessImage image) {
        ScramMechanism mechanism = mechanism(deletion.mechanism());
        if (!image.credentials(deletion.name()).containsKey(mechanism)) {
            throw new MlogException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "the user has no credential for " + mechanism.saslName());
        }
        return new AccessEdit.RemoveCredential(deletion.name(), mechanism);
    }

    private static AccessEdit setting(ScramCredentialUpsertion wanted) {
        return new AccessEdit.SetCredential(
                wanted.name(),
                Credential.ofSalted(
                        mechanism(wanted.mechanism()),
                        wanted.salt(),
                        wanted.iterations(),
                        wanted.saltedPassword()));
    }

    private static ScramMechanism mechanism(byte code) {
        return ScramMechanism.ofKafkaCode(code)
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.UNSUPPORTED_SASL_MECHANISM,
                                "mechanism %d is neither SCRAM-SHA-256 (1) nor SCRAM-SHA-512 (2)"
                                        .formatted(code)));
    }
}
