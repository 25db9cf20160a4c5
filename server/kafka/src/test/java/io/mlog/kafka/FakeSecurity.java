package io.mlog.kafka;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.QuotaKey;
import io.mlog.services.Caller;
import io.mlog.services.Login;
import io.mlog.services.SecurityService;
import io.mlog.services.Throttle;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A broker with neither logins nor ACLs, and no quota in force. */
final class FakeSecurity implements SecurityService, Login, Throttle {
    private AccessImage image = AccessImage.EMPTY;

    @Override
    public boolean usesAcls() {
        return false;
    }

    @Override
    public CompletableFuture<AccessImage> read() {
        return CompletableFuture.completedFuture(image);
    }

    @Override
    public CompletableFuture<Void> change(
            Caller caller, List<AccessEdit> edits, boolean validateOnly) {
        image = validateOnly ? image : image.with(edits);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Caller caller() {
        return Caller.UNRESTRICTED;
    }

    @Override
    public Optional<String> refusal(String request) {
        return Optional.empty();
    }

    @Override
    public List<String> mechanisms() {
        return List.of();
    }

    @Override
    public boolean isUnderWay() {
        return false;
    }

    @Override
    public void begin(String mechanism) {
        throw noLogins();
    }

    @Override
    public void onBehalfOf(String principal, String host) {
        throw noLogins();
    }

    @Override
    public CompletableFuture<Step> step(byte[] token) {
        throw noLogins();
    }

    private static MlogException noLogins() {
        return new MlogException(
                ErrorCode.ILLEGAL_SASL_STATE, "connect with security.protocol=PLAINTEXT");
    }

    @Override
    public boolean isActive() {
        return false;
    }

    @Override
    public int charge(String clientId, QuotaKey key, long amount) {
        return 0;
    }

    @Override
    public int fetchBytes(String clientId, int maxBytes) {
        return maxBytes;
    }
}
