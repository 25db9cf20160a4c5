package io.mlog.systemtests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import java.nio.file.Path;
import java.util.List;

/**
 * A real Kubernetes control plane whose nodes have no kubelet. Each namespace has its own nodes:
 * only they can mount the volumes of its storage class. One test at a time may use it.
 */
final class ControlPlane {
    private static final String NAMESPACE =
            """
            apiVersion: v1
            kind: Namespace
            metadata: {name: NAMESPACE, labels: {pod-security.kubernetes.io/enforce: restricted}}
            ---
            apiVersion: storage.k8s.io/v1
            kind: StorageClass
            metadata: {name: NAMESPACE}
            provisioner: kubernetes.io/no-provisioner
            volumeBindingMode: WaitForFirstConsumer
            """;
    private static final String NODE =
            """
            ---
            apiVersion: v1
            kind: Node
            metadata: {name: NODE, labels: {kubernetes.io/hostname: NODE, ZONE}}
            spec: {taints: [TAINTS]}
            status: {capacity: {pods: 110, SIZE}}
            """;
    private static final String VOLUME =
            """
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {generateName: NODE-}
            spec:
              storageClassName: NAMESPACE
              capacity: {storage: 20Gi}
              accessModes: [ReadWriteOnce]
              local: {path: /data}
              nodeAffinity:
                required:
                  nodeSelectorTerms:
                    - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [NODE]}]
            """;

    private final Hosts.Host host;
    private final Path home;
    private String namespace = "default";

    /** Starts the control plane, which ends with its host. */
    ControlPlane(Hosts.Host host, Path home) throws Exception {
        this.host = host;
        this.home = home;
        Child plane =
                host.start(
                        DeploymentTools.launch(
                                home, Hosts.testFile("shell/control-plane.sh"), home.toString()));
        Await.until(
                Hosts.LIMIT,
                "the API server",
                () -> {
                    assertThat(plane.isAlive()).as(plane.output()).isTrue();
                    return plane.out().text().contains("ready");
                });
    }

    /**
     * Creates and selects a namespace with the strictest pod security standard, and its nodes with
     * three local volumes each.
     *
     * @param nodes names, separated by spaces. A name may contain {@code large}, {@code tiny} or
     *     {@code tainted}, and may end with a dot and the node's zone.
     */
    void create(String name, String nodes) throws Exception {
        namespace = name;
        StringBuilder objects = new StringBuilder(NAMESPACE);
        for (String node : nodes.split(" ", -1)) {
            String[] parts = node.split("\\.", 2);
            String zone =
                    parts.length == 2 ? "topology.kubernetes.io/zone: '" + parts[1] + "'" : "";
            String size =
                    node.contains("large")
                            ? "cpu: 64, memory: 256Gi"
                            : node.contains("tiny")
                                    ? "cpu: 500m, memory: 2Gi"
                                    : "cpu: 2, memory: 4Gi";
            String taints =
                    node.contains("tainted")
                            ? "{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}"
                            : "";
            objects.append(
                    (NODE + VOLUME.repeat(3))
                            .replace("NODE", name + "-" + node)
                            .replace("ZONE", zone)
                            .replace("SIZE", size)
                            .replace("TAINTS", taints));
        }
        shell(
                """
                kubectl config set-context --current --namespace %s
                kubectl create --validate=false -f - <<'END'
                %sEND
                while [[ $(kubectl get pv) = *Pending* ]]; do sleep 0.2; done
                """
                        .formatted(name, objects.toString().replace("NAMESPACE", name)));
    }

    /** Installs or upgrades the release {@code mlog}, and returns the chart's notes. */
    String deploy(String chart, String options) throws Exception {
        return shell(
                "helm upgrade --install mlog '%s' --set storage.className=%s %s"
                        .formatted(chart, namespace, options));
    }

    /** Waits until that many pods are scheduled, and returns their nodes in the pods' order. */
    List<String> awaitNodes(int pods) throws Exception {
        String nodes =
                shell(
                        """
                        until set -- $(kubectl get pods -o 'jsonpath={..nodeName}'); [ $# -ge %d ]; do sleep 1; done
                        echo "$@"
                        """
                                .formatted(pods));
        return List.of(nodes.strip().replace(namespace + "-", "").split(" "));
    }

    /** Waits until the scheduler gives this reason for a pod that it cannot place. */
    void awaitUnschedulable(String reason) throws Exception {
        shell(
                "until [[ $(kubectl get pods -o 'jsonpath={..message}') = *'%s'* ]]; do sleep 1; done"
                        .formatted(reason));
    }

    /** Runs commands that must succeed, and returns their output. */
    String shell(String script) throws Exception {
        return host.run(DeploymentTools.launch(home, "bash", "-eo", "pipefail", "-c", script))
                .ok()
                .out();
    }
}
