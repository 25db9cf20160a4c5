package io.mlog.schemas.feature;

import io.mlog.features.FeatureContext;
import io.mlog.schemas.SchemaRegistry;
import io.mlog.schemas.log.Worker;
import io.mlog.services.groups.GroupService;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.security.Caller;
import java.util.concurrent.ExecutorService;

/** The schema registry with its threads. */
record RunningRegistry(SchemaRegistry registry, ExecutorService thread, ExecutorService validator) {

    /** The client ID of the registry's requests in quotas. */
    private static final String CLIENT_ID = "schema-registry";

    static RunningRegistry start(FeatureContext broker, GroupService groups) {
        ExecutorService thread =
                broker.workers().limitedByCallers("mlog-schemas", 1, OnFailure.LOG);
        ExecutorService validator =
                broker.workers().limitedByCallers("mlog-validate", 1, OnFailure.LOG);
        SchemaRegistry.Quota quota =
                new SchemaRegistry.Quota() {
                    @Override
                    public long charge(Caller caller, long workNanos) {
                        return broker.callers().chargeTime(caller, CLIENT_ID, workNanos);
                    }

                    @Override
                    public long nanoTime() {
                        return System.nanoTime();
                    }
                };
        SchemasTopic topic = new SchemasTopic(broker, broker.topics(), groups, thread);
        return new RunningRegistry(
                new SchemaRegistry(
                        topic,
                        new Worker(thread, broker.timer(), validator),
                        broker.memory(),
                        quota),
                thread,
                validator);
    }

    /** Does not interrupt the thread, which would close a segment that it reads. */
    void close() {
        thread.shutdown();
        validator.shutdown();
    }
}
