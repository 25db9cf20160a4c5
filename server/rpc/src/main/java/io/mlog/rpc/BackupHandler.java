package io.mlog.rpc;

import io.mlog.protocol.BackUpCluster;
import io.mlog.protocol.DescribeBackup;
import io.mlog.protocol.SyncUploads;
import io.mlog.services.Services;
import io.mlog.services.remote.BackupService;

/** BackUpCluster, DescribeBackup and SyncUploads. */
record BackupHandler(Services services) {
    void addTo(RequestHandlers requests) {
        requests.on(BackUpCluster.Request.class, this::backUp)
                .on(DescribeBackup.Request.class, (_, call) -> describe(call))
                .on(SyncUploads.Request.class, this::sync);
    }

    private void backUp(BackUpCluster.Request request, Call call) {
        if (!ControllerRedirect.sent(services, call, "a backup")) {
            call.answerWhenDone(
                    backup().backUp(request.run(), request.allTopics()),
                    now ->
                            new BackUpCluster.Response(
                                    now.run(),
                                    now.waitingFor().isEmpty(),
                                    now.partitions(),
                                    now.completed(),
                                    now.waitingFor(),
                                    now.notCovered()));
        }
    }

    private void describe(Call call) {
        call.answerWhenDone(
                backup().age(), age -> new DescribeBackup.Response(age.ms(), age.unknown()));
    }

    private void sync(SyncUploads.Request request, Call call) {
        BackupService.Uploads uploads =
                backup().sync(UploadEnds.read(request.wanted()), request.backupIndex());
        call.answer(
                new SyncUploads.Response(
                        UploadEnds.write(uploads.ends()),
                        uploads.ageMs(),
                        uploads.backupIndex(),
                        uploads.busy(),
                        uploads.problem(),
                        !uploads.staying().isEmpty(),
                        uploads.damaged()));
    }

    private BackupService backup() {
        return services.restore().backup();
    }
}
