package io.mlog.broker.schemas;

import io.mlog.broker.feature.FeatureContext;
import io.mlog.broker.security.Security;
import io.mlog.schemas.SchemaRegistry;
import io.mlog.schemas.log.Worker;
import io.mlog.services.Caller;
import io.mlog.services.GroupService;
import io.mlog.services.TopicService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The schema registry with its thread. */
record RunningRegistry(SchemaRegistry registry, ExecutorService thread) {
    private static final Logger LOG = LoggerFactory.getLogger(RunningRegistry.class);

    /** The client ID of the registry's requests in quotas. */
    private static final String CLIENT_ID = "schema-registry";

    static RunningRegistry start(
            FeatureContext broker, TopicService topics, GroupService groups, Security security) {
        // The registry bounds what waits for its thread. Tasks that arrive after the end are
        // dropped.
        ExecutorService thread =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("mlog-schemas").factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
        Executor logging =
                task ->
                        thread.execute(() -> {
                            try {
                                task.run();
                            } catch (RuntimeException bug) {
                                LOG.error("a task of the schema registry failed", bug);
                            }
                        });
        SchemaRegistry.Quota quota =
                new SchemaRegistry.Quota() {
                    @Override
                    public long charge(Caller caller, long workNanos) {
                        return security.chargeTime(caller, CLIENT_ID, workNanos);
                    }

                    @Override
                    public long nanoTime() {
                        return System.nanoTime();
                    }
                };
        SchemasTopic topic = new SchemasTopic(broker, topics, groups, logging);
        return new RunningRegistry(
                new SchemaRegistry(
                        topic, new Worker(logging, broker.timer()), broker.memory(), quota),
                thread);
    }

    /** Does not interrupt the thread, which would close a segment that it reads. */
    void close() {
        thread.shutdown();
    }
}
