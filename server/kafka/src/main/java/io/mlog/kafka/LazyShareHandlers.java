package io.mlog.kafka;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.shares.ShareHandlers;
import io.mlog.services.Services;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/**
 * Advertises the APIs of share groups, and loads their handlers for the first request. Any thread.
 */
final class LazyShareHandlers {
    private final Services services;
    private final KafkaLimits limits;
    private final MemoryBudget memory;
    private final Timer timer;
    private @Nullable ShareHandlers loaded; // guarded by this

    LazyShareHandlers(Services services, KafkaLimits limits, MemoryBudget memory, Timer timer) {
        this.services = services;
        this.limits = limits;
        this.memory = memory;
        this.timer = timer;
    }

    List<ApiHandler<?>> all() {
        List<ApiHandler<?>> all = new ArrayList<>();
        all.add(new Lazy(ApiKeys.SHARE_FETCH, 1, 2));
        all.add(new Lazy(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2));
        all.add(new Lazy(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, 0, 0));
        all.add(new Lazy(ApiKeys.READ_SHARE_GROUP_STATE, 0, 0));
        all.add(new Lazy(ApiKeys.WRITE_SHARE_GROUP_STATE, 0, 1));
        all.add(new Lazy(ApiKeys.DELETE_SHARE_GROUP_STATE, 0, 0));
        all.add(new Lazy(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, 0, 1));
        return all;
    }

    private synchronized ApiHandler<?> create(ApiVersionRange versions) {
        if (loaded == null) {
            loaded = new ShareHandlers(services, limits, memory, timer);
        }
        return loaded.create(versions);
    }

    /** Its parsed request is the real handler's, bound to that handler. */
    private final class Lazy implements ApiHandler<Consumer<Call>> {
        private final ApiVersionRange versions;
        private volatile @Nullable ApiHandler<?> real;

        Lazy(ApiKeys api, int minVersion, int maxVersion) {
            versions = ApiVersionRange.of(api, minVersion, maxVersion);
        }

        @Override
        public ApiVersionRange versions() {
            return versions;
        }

        @Override
        public Consumer<Call> parse(Readable request, short version) {
            ApiHandler<?> handler = real;
            if (handler == null) {
                handler = create(versions);
                real = handler;
            }
            return bind(handler, request, version);
        }

        private static <Q> Consumer<Call> bind(
                ApiHandler<Q> handler, Readable request, short version) {
            Q parsed = handler.parse(request, version);
            return call -> handler.handle(parsed, call);
        }

        @Override
        public void handle(Consumer<Call> request, Call call) {
            request.accept(call);
        }
    }
}
