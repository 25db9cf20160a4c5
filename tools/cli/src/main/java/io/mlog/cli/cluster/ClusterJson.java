package io.mlog.cli.cluster;

import io.mlog.protocol.DescribeBackup;
import io.mlog.protocol.DescribeCluster;
import io.mlog.services.text.JsonText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The description of a cluster for scripts: the fields of the JSON RPC with the same names. */
final class ClusterJson {
    private ClusterJson() {}

    static String of(DescribeCluster.Response cluster) {
        return of(cluster, Optional.empty());
    }

    static String of(DescribeCluster.Response cluster, Optional<DescribeBackup.Response> backup) {
        Map<String, Object> raft = new LinkedHashMap<>();
        raft.put("leader", cluster.raft().leader());
        raft.put("term", cluster.raft().term());
        raft.put("voters", cluster.raft().voters());
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("clusterId", cluster.clusterId());
        cluster.clusterName().ifPresent(name -> object.put("clusterName", name));
        object.put("nodes", cluster.nodes().stream().map(ClusterJson::node).toList());
        object.put("raft", raft);
        backup.ifPresent(known -> {
            object.put("backupAgeMs", known.ageMs());
            object.put("backupUnknown", known.unknown());
        });
        return JsonText.of(object);
    }

    private static Map<String, Object> node(DescribeCluster.Node node) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("id", node.id());
        object.put("brokerId", node.brokerId());
        object.put("addr", node.addr());
        object.put("state", node.state());
        object.put("leaving", node.leaving());
        object.put("version", node.version());
        object.put("roles", node.roles());
        object.put("replicas", node.replicas());
        object.put("leads", node.leads());
        object.put("outOfSync", node.outOfSync());
        object.put("lag", node.lag());
        object.put("problems", node.problems());
        return object;
    }
}
