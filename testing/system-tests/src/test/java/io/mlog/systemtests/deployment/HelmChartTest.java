package io.mlog.systemtests.deployment;

import static io.mlog.systemtests.deployment.DeploymentTools.CHART;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.config.BrokerConfig;
import io.mlog.config.BucketConfig;
import io.mlog.config.RemoteSettings;
import io.mlog.config.SettingValues;
import io.mlog.config.StoreUrl;
import io.mlog.storage.remote.Bucket;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Installs the chart against a real control plane, and runs real brokers with the settings of its
 * pods. The test plays the kubelets and the cluster's DNS.
 */
@Timeout(1200)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest
final class HelmChartTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int PODS = 32;
    private static final int OUTSIDE = 33;
    private static final String INSECURE = "--set security.enabled=false";
    private static final String SHARED_NODES = "--set oneBrokerPerNode=false";
    private static final String NODE_PORTS =
            INSECURE + ",external.enabled=true,external.type=NodePort,external.domain=outside.test";
    private static final String OPTIONS =
            "--set external.enabled=true,external.domain=outside.test,monitoring.enabled=true --set-json settings='{\"retention-ms\":604800000}'";

    private Path folder;
    private Hosts hosts;
    private Hosts.Host control;
    private ControlPlane kubernetes;

    @BeforeAll
    void controlPlane(@TempDir Path temporary) throws Exception {
        Tools.requireOrSkip("kcat");
        folder = temporary;
        hosts = new Hosts(folder);
        control = hosts.add();
        kubernetes = new ControlPlane(control, folder.resolve("control"));
    }

    @AfterAll
    void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    no-zones   | large one two                | large one two
                    one-label  | large.a one two              | large.a one two
                    two-labels | large one.a two.a            | large one.a two.a
                    one-zone   | large.0 one.0 two.0          | large.0 one.0 two.0
                    zones      | large.a large2.a one.b two.c | one.b two.c
                                        tiny       | large tiny tiny2             | large tiny tiny2
                    unequal    | large one tiny               | large one tiny
                    tiny-zone  | large tiny.a tiny2.a         | large tiny.a tiny2.a
                    tiny-zones | large.a tiny.b tiny2.b       | large.a tiny.b tiny2.b
                    two-nodes  | large-tainted large one      | large one
                    one-node   | large                        | large
                    """)
    void brokersUseAsManyNodesAndZonesAsThereAre(String name, String nodes, String used)
            throws Exception {
        kubernetes.create(name, nodes);
        kubernetes.deploy(CHART, INSECURE + " " + SHARED_NODES);

        assertThat(kubernetes.awaitNodes(3))
                .contains(used.split(" "))
                .doesNotContain("large-tainted");
    }

    @Test
    void byDefaultAPodWaitsForADrainedNode() throws Exception {
        kubernetes.create("strict", "large one two");
        kubernetes.shell("kubectl drain strict-two");
        kubernetes.deploy(CHART, INSECURE);
        assertThat(kubernetes.awaitNodes(2)).containsExactlyInAnyOrder("large", "one");
        kubernetes.awaitUnschedulable("anti-affinity");

        kubernetes.shell("kubectl uncordon strict-two");

        assertThat(kubernetes.awaitNodes(3)).containsExactlyInAnyOrder("large", "one", "two");
    }

    @Test
    void anUpgradeOfTheChartMovesNodePortsOnlyOnRequest() throws Exception {
        kubernetes.create("moved", "large one two");
        kubernetes.deploy(CHART, NODE_PORTS);
        String ports = nodePorts();

        kubernetes.deploy(CHART, "--reuse-values");
        assertThat(nodePorts()).isEqualTo(ports);
        kubernetes.deploy(CHART, "--reuse-values --set external.firstNodePort=30010");
        assertThat(nodePorts()).isEqualTo("30010 30011 30012");
        kubernetes.deploy(CHART, NODE_PORTS + ",replicas=4");
        assertThat(nodePorts()).isEqualTo("30010 30011 30012 30013");
    }

    @Test
    void brokersAdvertiseTheirNodePortsAndAnEmptiedPodRejoins() throws Exception {
        install("ports", NODE_PORTS + ",security.enabled=true", 3);
        List<Pod> pods = List.of(new Pod("ports", 0), new Pod("ports", 1), new Pod("ports", 2));
        startAll(pods, 60);
        Pod first = pods.getFirst();
        first.stopAsAKubeletDoes();
        Folders.delete(first.root.resolve("var/lib/mlog"));
        startAll(List.of(first), 70);

        assertThat(nodePorts()).isEqualTo("30040 30041 30042");
        first.host.shell(
                "until [[ $(%s -L -b localhost:9095) = *'3 brokers'* ]]; do sleep 1; done"
                        .formatted(first.kcat()));
        assertThat(first.host.shell(first.kcat() + " -L -b localhost:9095"))
                .contains(
                        "mlog-0.outside.test:30040",
                        "mlog-1.outside.test:30041",
                        "mlog-2.outside.test:30042");
        pods.forEach(Pod::kill);
    }

    @Test
    @Tag("tools") // Starts nine brokers. CI runs the shorter test above.
    void brokersSurviveNewAddressesForAllAndAnEmptiedFirstPod() throws Exception {
        install("life", OPTIONS, 3);
        List<Pod> pods = List.of(new Pod("life", 0), new Pod("life", 1), new Pod("life", 2));
        Hosts.Host inside = hosts.add();
        inside.connect(PODS, 100);
        Hosts.Host outside = hosts.add();
        outside.connect(OUTSIDE, 100);
        startAll(pods, 10);
        String kcat = pods.getFirst().kcat();
        String service = "mlog.life.svc:9092";
        inside.shell("seq 100 | %s -b %s -P -t orders".formatted(kcat, service));
        String clusterId =
                pods.getFirst().cluster().replaceFirst("(?s).*?(mlog-9092[\\w-]+).*", "$1");
        assertThat(pods)
                .map(pod -> pod.variables.get("MLOG_RACK"))
                .containsExactly("zone-0", "zone-1", "zone-2");
        assertThat(inside.run(Launch.of("kcat", "-L", "-m", "2", "-b", service)).exit())
                .isNotZero();
        assertThat(
                        pods.getFirst()
                                .host
                                .shell(
                                        "curl -sf --cacert %s/etc/mlog/tls/ca.crt -H 'Authorization: Bearer %s' https://mlog.life.svc:9094/metrics"
                                                .formatted(
                                                        pods.getFirst().root,
                                                        pods.getFirst()
                                                                .variables
                                                                .get("MLOG_METRICS_TOKEN"))))
                .contains("mlog_");

        pods.forEach(Pod::kill);
        startAll(pods, 20);
        assertThat(
                        outside.shell(
                                        "%s -b mlog-1.outside.test:9095 -C -t orders -e"
                                                .formatted(kcat))
                                .lines())
                .hasSize(100);

        for (Pod pod : pods.reversed()) {
            pod.stopAsAKubeletDoes();
            if (pod.number == 0) {
                Folders.delete(pod.root.resolve("var/lib/mlog"));
            }
            pod.start(30);
            pod.awaitReady();
        }
        pods.get(1).stopAsAKubeletDoes();
        inside.shell("seq 101 200 | %s -b %s -P -t orders".formatted(kcat, service));

        assertThat(pods.getFirst().cluster()).contains(clusterId);
        assertThat(
                        inside.shell("%s -b %s -C -t orders -e".formatted(kcat, service))
                                .lines()
                                .map(Integer::valueOf))
                .isEqualTo(IntStream.rangeClosed(1, 200).boxed().toList());
        pods.forEach(Pod::kill);
    }

    /** The broker runs beside the API server, which listens only on loopback. */
    @Test
    void aPodAuthenticatesWithItsServiceAccountTokenForTheBrokersAudience() throws Exception {
        install(
                "tokens",
                "--set replicas=1,security.serviceAccountAudience=mlog,settings.kubernetes-api=https://127.0.0.1:6443",
                1);
        Pod pod = new Pod("tokens", 0, control);
        startAll(List.of(pod), 80);
        kubernetes.shell("kubectl create serviceaccount shop");
        Launch mlog = Hosts.image(pod.variables);
        control.run(
                        mlog.with(
                                "acl",
                                "add",
                                "--principal",
                                "Group:system:serviceaccounts:tokens",
                                "--operation",
                                "create",
                                "--topic",
                                "orders",
                                "--node-config",
                                "/dev/null"))
                .ok();
        Path token = folder.resolve("token");
        String[] asShop = {
            "-b",
            "mlog.tokens.svc:9092",
            "--tls-ca",
            pod.root + "/etc/mlog/tls/ca.crt",
            "--token-file",
            token.toString()
        };

        kubernetes.shell("kubectl create token shop --audience mlog >'%s'".formatted(token));
        assertThat(control.run(Hosts.image(Map.of()).with("whoami").with(asShop)).ok().out())
                .contains(
                        "User:system:serviceaccount:tokens:shop",
                        "Group:system:serviceaccounts:tokens");
        control.run(Hosts.image(Map.of()).with("topic", "create", "orders").with(asShop)).ok();

        kubernetes.shell("kubectl create token shop >'%s'".formatted(token));
        assertThat(control.run(Hosts.image(Map.of()).with("whoami").with(asShop)).err())
                .contains("audience");
        pod.kill();
    }

    @Test
    void aSingleBrokerWithoutSecurityServes() throws Exception {
        install("single", "--set replicas=1,security.enabled=false", 1);
        Pod pod = new Pod("single", 0);
        startAll(List.of(pod), 50);

        assertThat(pod.host.shell("kcat -L -b mlog.single.svc:9092"))
                .contains("at mlog-0.mlog-brokers.single.svc.cluster.local:9092");
        assertThat(kubernetes.shell("kubectl get secret -l app.kubernetes.io/name=mlog -o name"))
                .isEmpty();
        Ran waited =
                pod.host.run(
                        Hosts.image(pod.variables)
                                .with("cluster", "await-safe-to-stop", "--wait", "1"));
        assertThat(waited.exit()).isOne();
        assertThat(waited.err()).contains("not a majority", "mlog-0 is not safe to stop");
        pod.kill();
    }

    @Test
    void anUpgradeKeepsTheSecretsAndTheBudgetAllowsOneEviction() throws Exception {
        install("budget", "", 3);
        String secrets = "kubectl get secret mlog mlog-ca -o 'jsonpath={.items[*].data}'";
        String before = kubernetes.shell(secrets);
        kubernetes.deploy(CHART, SHARED_NODES);
        assertThat(kubernetes.shell(secrets)).contains("cluster-key").isEqualTo(before);

        kubernetes.shell(
                """
                for pod in mlog-0 mlog-1 mlog-2; do
                  kubectl patch pod $pod --subresource status -p '{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}'
                done
                kubectl wait --for 'jsonpath={.status.disruptionsAllowed}=1' pdb/mlog --timeout 60s
                """);
        String evict =
                "echo '{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"%1$s\"}}' | kubectl create --raw /api/v1/namespaces/budget/pods/%1$s/eviction -f - 2>&1 || true";

        assertThat(kubernetes.shell(evict.formatted("mlog-0"))).contains("Success");
        assertThat(kubernetes.shell(evict.formatted("mlog-1"))).contains("disruption budget");
    }

    @Test
    void anInstallationIntoANewNamespaceGeneratesTheSecrets() throws Exception {
        kubernetes.shell(
                "helm install mlog '%s' --namespace fresh --create-namespace --set replicas=0"
                        .formatted(CHART));

        assertThat(kubernetes.shell("kubectl -n fresh get secret mlog -o 'jsonpath={.data}'"))
                .contains("cluster-key");
    }

    @Test
    void podsGetTheRemoteStoreAndItsKeysFromSecrets() throws Exception {
        install(
                "bucket",
                "--set replicas=1,remote.store=s3://logs/prod,remote.endpoint=https://127.0.0.1:9000,remote.region=r1,remote.existingSecret=s3,remote.existingCaSecret=mlog-tls",
                1);
        kubernetes.shell(
                "kubectl create secret generic s3 --from-literal access-key=dummyaccess --from-literal secret-key=dummysecret");
        SettingValues settings =
                BrokerConfig.read(List.of(), new Pod("bucket", 0).variables).settings();

        Bucket bucket =
                BucketConfig.of((StoreUrl.InBucket) settings.of(RemoteSettings.STORE), settings);
        assertThat(bucket.url("")).isEqualTo("s3://logs/prod/");
        assertThat(bucket.endpoint()).contains(URI.create("https://127.0.0.1:9000"));
        assertThat(bucket.region()).isEqualTo("r1");
        assertThat(bucket.keys()).contains(new Bucket.Keys("dummyaccess", "dummysecret"));
        assertThat(bucket.authorities()).hasSize(1);
        assertThat(kubernetes.shell("kubectl get pod mlog-0 -o json"))
                .doesNotContain("dummysecret");
    }

    @Test
    void podsCanUseAnIamRoleOrASharedVolume() throws Exception {
        install(
                "role",
                INSECURE
                        + ",replicas=1,remote.store=s3://logs,remote.region=r1,remote.credentials=chain,serviceAccount.create=true,serviceAccount.annotations.role=writer",
                1);
        assertThat(new Pod("role", 0).variables)
                .containsEntry("MLOG_REMOTE_CREDENTIALS", "chain")
                .doesNotContainKey("MLOG_REMOTE_SECRET_KEY");
        assertThat(
                        kubernetes.shell(
                                "kubectl get serviceaccount $(kubectl get pod mlog-0 -o 'jsonpath={.spec.serviceAccountName}') -o 'jsonpath={.metadata.annotations.role}'"))
                .contains("writer");

        kubernetes.create("volume", "one");
        kubernetes.deploy(
                CHART,
                INSECURE + ",replicas=1,remote.store=file:///mnt/store,remote.existingClaim=nfs");
        kubernetes.awaitUnschedulable("\"nfs\" not found");
        Pod pod = new Pod("volume", 0);
        assertThat(pod.variables).containsEntry("MLOG_REMOTE_STORE", "file:///mnt/store");
        assertThat(pod.field("volumeMounts[*].mountPath").split(" ")).contains("/mnt/store");
    }

    /** Installs the chart with a zone for each pod. */
    private void install(String namespace, String options, int pods) throws Exception {
        kubernetes.create(namespace, "large");
        kubernetes.deploy(CHART, SHARED_NODES + " " + options);
        kubernetes.awaitNodes(pods);
        for (int n = 0; n < pods; n++) {
            // Kubernetes copies this label from the node from 1.35 on.
            kubernetes.shell(
                    "kubectl label pod mlog-%1$d topology.kubernetes.io/zone=zone-%1$d"
                            .formatted(n));
        }
    }

    private String nodePorts() throws Exception {
        return kubernetes.shell("kubectl get services -o 'jsonpath={..nodePort}'").strip();
    }

    private static void startAll(List<Pod> pods, int firstAddress) throws Exception {
        for (Pod pod : pods) {
            pod.start(firstAddress);
        }
        for (Pod pod : pods) {
            pod.awaitReady();
        }
    }

    /** A pod of the chart, on a host of its own. */
    private final class Pod {
        private final String namespace;
        private final int number;
        private final String name;
        private final Path root;
        private final Hosts.Host host;
        private final Map<String, String> variables;
        private Optional<Child> broker = Optional.empty();

        Pod(String namespace, int number) throws Exception {
            this(namespace, number, hosts.add());
        }

        Pod(String namespace, int number, Hosts.Host host) throws Exception {
            this.namespace = namespace;
            this.number = number;
            name = "mlog-" + number;
            root = folder.resolve(namespace).resolve(name);
            this.host = host;
            variables =
                    Hosts.variables(
                            kubernetes.shell(
                                    "/usr/bin/python3 '%s' %s '%s'"
                                            .formatted(
                                                    Hosts.testFile("python/pod_variables.py"),
                                                    name,
                                                    root)));
        }

        void start(int firstAddress) throws Exception {
            String address = host.connect(PODS, firstAddress + number);
            hosts.name("%s.mlog-brokers.%s.svc.cluster.local".formatted(name, namespace), address);
            if (variables.containsKey("MLOG_LISTENERS")) {
                hosts.name(name + ".outside.test", host.connect(OUTSIDE, firstAddress + number));
            }
            if (number == 0) {
                hosts.name("mlog.%s.svc".formatted(namespace), address);
            }
            String[] arguments = JSON.readValue(field("args"), String[].class);
            broker = Optional.of(host.start(Hosts.image(variables).with(arguments)));
        }

        void awaitReady() throws Exception {
            host.awaitPage(broker.orElseThrow(), 9094, field("readinessProbe.httpGet.path"));
        }

        void kill() {
            broker.orElseThrow().close();
        }

        void stopAsAKubeletDoes() throws Exception {
            String[] hook = field("lifecycle.preStop.exec.command[1:]").split(" ", -1);
            assertThat(host.run(Hosts.image(variables).with(hook)).ok().out())
                    .contains(name + " is safe to stop");
            broker.orElseThrow().signal("TERM");
            assertThat(broker.orElseThrow().awaitExit(Hosts.LIMIT)).isZero();
        }

        String cluster() throws Exception {
            return host.run(
                            Hosts.image(variables)
                                    .with(
                                            "cluster",
                                            "--node-config",
                                            "/dev/null",
                                            "--output",
                                            "json"))
                    .ok()
                    .out();
        }

        /** The command for the user admin. */
        String kcat() {
            return "kcat -X security.protocol=SASL_SSL -X sasl.mechanism=SCRAM-SHA-256 -X sasl.username=admin -X sasl.password=$(cat '%1$s/admin/password') -X ssl.ca.location='%1$s/tls/ca.crt'"
                    .formatted(root.resolve("etc/mlog"));
        }

        private String field(String path) throws Exception {
            return kubernetes
                    .shell(
                            "kubectl get pod %s -o 'jsonpath={.spec.containers[0].%s}'"
                                    .formatted(name, path))
                    .strip();
        }
    }
}
