package io.mlog.kafka.security;

import io.mlog.core.access.AccessEdit;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.MlogException;
import io.mlog.services.security.Caller;
import io.mlog.services.security.SecurityService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The entries of one request that changes users, ACLs or quotas. A wrong entry is refused by
 * itself; the others become one change, and share its outcome. One thread at a time.
 */
final class AccessChanges {
    private final SecurityService security;
    private final Optional<Refusal> ofAll;
    private final List<AccessEdit> edits = new ArrayList<>();
    private final List<Consumer<Refusal>> waiting = new ArrayList<>();

    /** With {@code ofAll}, no entry is looked at. */
    AccessChanges(SecurityService security, Optional<Refusal> ofAll) {
        this.security = security;
        this.ofAll = ofAll;
    }

    /**
     * Takes an entry, whose edits may throw {@link MlogException}; {@code refuse} writes into its
     * result.
     */
    void add(Supplier<List<AccessEdit>> itsEdits, Consumer<Refusal> refuse) {
        if (ofAll.isPresent()) {
            refuse.accept(ofAll.get());
            return;
        }
        try {
            List<AccessEdit> own = itsEdits.get();
            own.forEach(security::requireSpelling);
            edits.addAll(own);
            waiting.add(refuse);
        } catch (MlogException wrong) {
            refuse.accept(new Refusal(wrong.code(), wrong.reason()));
        }
    }

    /** Completes with {@code response} when every entry has its result. */
    <R> CompletableFuture<R> make(Caller caller, boolean validateOnly, R response) {
        return edits.isEmpty()
                ? CompletableFuture.completedFuture(response)
                : ServiceFutures.settleChange(
                        () -> security.change(caller, edits, validateOnly),
                        done -> response,
                        refusal -> {
                            waiting.forEach(refuse -> refuse.accept(refusal));
                            return response;
                        });
    }
}
