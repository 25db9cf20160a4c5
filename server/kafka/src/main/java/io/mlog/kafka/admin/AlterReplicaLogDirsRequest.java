package io.mlog.kafka.admin;

import io.mlog.kafka.api.FieldReader;
import io.mlog.kafka.api.NamedPartitions;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * An AlterReplicaLogDirs request.
 *
 * <pre>
 * request:   [directory]
 * directory: path string, [topic string, [partition int32]]
 * </pre>
 */
record AlterReplicaLogDirsRequest(List<Directory> directories) {
    /** A directory, and the partitions whose replicas are to be in it. */
    record Directory(String path, List<NamedPartitions> topics) {
        private static Directory read(FieldReader fields) {
            Directory directory =
                    new Directory(fields.string(), fields.list(() -> NamedPartitions.read(fields)));
            fields.end();
            return directory;
        }
    }

    static AlterReplicaLogDirsRequest read(Readable in, short version) {
        FieldReader fields = new FieldReader(in, ApiKeys.ALTER_REPLICA_LOG_DIRS, version);
        List<Directory> directories = fields.list(() -> Directory.read(fields));
        fields.end();
        return new AlterReplicaLogDirsRequest(directories);
    }
}
