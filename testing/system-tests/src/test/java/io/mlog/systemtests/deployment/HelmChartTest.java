package io.mlog.systemtests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.config.BucketConfig;
import io.mlog.config.RemoteSettings;
import io.mlog.config.SettingValues;
import io.mlog.config.StoreUrl;
import io.mlog.fixtures.Await;
import io.mlog.storage.remote.Bucket;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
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
 * Installs the chart against a real API server, and runs real brokers with the settings of its
 * pods. The test plays the scheduler, the kubelets and the cluster's DNS.
 */
@Tag("tools") // Needs Helm and a Kubernetes control plane.
@Timeout(1200)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HelmChartTest {
    private static final int PODS = 32;
    private static final int OUTSIDE = 33;
    private static final String CHART = Checkout.root().resolve("infra/helm/mlog").toString();
    private static final String OPTIONS =
            "--set external.enabled=true,external.domain=outside.test,monitoring.enabled=true --set-json settings='{\"retention-ms\":604800000}'";

    private Path folder;
    private Hosts hosts;
    private Hosts.Host control;

    @BeforeAll
    void controlPlane(@TempDir Path temporary) throws Exception {
        for (String tool :
                List.of(
                        "helm",
                        "kubectl",
                        "kube-apiserver",
                        "kube-controller-manager",
                        "etcd",
                        "kcat")) {
            Tools.requireOrSkip(tool);
        }
        folder = temporary;
        hosts = new Hosts(folder);
        control = hosts.add();
        Child plane =
                control.start(
                        Launch.of(
                                Hosts.testFile("shell/control-plane.sh"),
                                folder.resolve("control").toString()));
        Await.until(
                Hosts.LIMIT,
                "the API server",
                () -> {
                    assertThat(plane.isAlive()).as(plane.output()).isTrue();
                    return plane.out().text().contains("ready");
                });
    }

    @AfterAll
    void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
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
    }

    @Test
    void aSingleBrokerWithoutSecurityServes() throws Exception {
        install("single", "--set replicas=1,security.enabled=false", 1);
        Pod pod = new Pod("single", 0);
        startAll(List.of(pod), 50);

        assertThat(pod.host.shell("kcat -L -b mlog.single.svc:9092"))
                .contains("at mlog-0.mlog-brokers.single.svc.cluster.local:9092");
        assertThat(kubernetes("kubectl get secret -l app.kubernetes.io/name=mlog -o name"))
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
        String before = kubernetes(secrets);
        kubernetes("helm upgrade mlog '%s' --namespace budget".formatted(CHART));
        assertThat(kubernetes(secrets)).contains("cluster-key").isEqualTo(before);

        kubernetes(
                """
                for pod in mlog-0 mlog-1 mlog-2; do
                  kubectl patch pod $pod --subresource status -p '{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}'
                done
                kubectl wait --for 'jsonpath={.status.disruptionsAllowed}=1' pdb/mlog --timeout 60s
                """);
        String evict =
                "echo '{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"%1$s\"}}' | kubectl create --raw /api/v1/namespaces/budget/pods/%1$s/eviction -f - 2>&1 || true";

        assertThat(kubernetes(evict.formatted("mlog-0"))).contains("Success");
        assertThat(kubernetes(evict.formatted("mlog-1"))).contains("disruption budget");
    }

    @Test
    void podsGetTheRemoteStoreAndItsKeysFromSecrets() throws Exception {
        install(
                "bucket",
                "--set replicas=1,remote.store=s3://logs/prod,remote.endpoint=https://127.0.0.1:9000,remote.region=r1,remote.existingSecret=s3,remote.existingCaSecret=mlog-tls",
                1);
        kubernetes(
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
        assertThat(kubernetes("kubectl get pod mlog-0 -o json")).doesNotContain("dummysecret");
    }

    @Test
    void podsCanUseAnIamRoleOrASharedVolume() throws Exception {
        install(
                "role",
                "--set replicas=1,remote.store=s3://logs,remote.region=r1,remote.credentials=chain,serviceAccount.create=true,serviceAccount.annotations.role=writer",
                1);
        assertThat(new Pod("role", 0).variables)
                .containsEntry("MLOG_REMOTE_CREDENTIALS", "chain")
                .doesNotContainKey("MLOG_REMOTE_SECRET_KEY");
        assertThat(
                        kubernetes(
                                "kubectl get serviceaccount $(kubectl get pod mlog-0 -o 'jsonpath={.spec.serviceAccountName}') -o 'jsonpath={.metadata.annotations.role}'"))
                .contains("writer");

        install(
                "volume",
                "--set replicas=1,remote.store=file:///mnt/store,remote.existingClaim=nfs",
                1);
        Pod pod = new Pod("volume", 0);
        assertThat(pod.variables).containsEntry("MLOG_REMOTE_STORE", "file:///mnt/store");
        assertThat(pod.field("volumeMounts[*].mountPath").split(" ")).contains("/mnt/store");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    remote.store=s3://logs,remote.existingSecret=s3 | requires remote.region
                    remote.store=s3://logs,remote.region=r1         | requires remote.existingSecret
                    remote.store=file:///mnt/store                  | requires remote.existingClaim
                    remote.store=logs                               | must be s3://BUCKET/PREFIX
                    settings.remote-secret-key=dummysecret          | use remote.existingSecret
                    serviceAccount.annotations.role=writer          | requires serviceAccount.create
                    """)
    void incompleteRemoteStoreIsRejected(String values, String advice) throws Exception {
        Ran ran = control.run(Launch.of("helm", "template", CHART, "--set", values));

        assertThat(ran.exit()).isOne();
        assertThat(ran.err()).contains(advice);
    }

    /** Installs the chart under the strictest pod security standard, and schedules its pods. */
    private void install(String namespace, String options, int pods) throws Exception {
        kubernetes(
                """
                kubectl create namespace %1$s
                kubectl label namespace %1$s pod-security.kubernetes.io/enforce=restricted
                kubectl config set-context --current --namespace %1$s
                kubectl wait --for create serviceaccount/default --timeout 60s
                helm install mlog '%2$s' --namespace %1$s %3$s
                for n in $(seq 0 %4$d); do
                  kubectl wait --for create pod/mlog-$n --timeout 60s
                  echo '{"apiVersion":"v1","kind":"Binding","metadata":{"name":"mlog-'$n'"},"target":{"name":"node-'$n'"}}' |
                    kubectl create --raw /api/v1/namespaces/%1$s/pods/mlog-$n/binding -f -
                  kubectl label pod mlog-$n topology.kubernetes.io/zone=zone-$n # Kubernetes does this from 1.35 on.
                done
                """
                        .formatted(namespace, CHART, options, pods - 1));
    }

    private String kubernetes(String script) throws Exception {
        return control.shell(
                "export HOME='%1$s' KUBECONFIG='%1$s/kubeconfig'\n%2$s"
                        .formatted(folder.resolve("control"), script));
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
            this.namespace = namespace;
            this.number = number;
            name = "mlog-" + number;
            root = folder.resolve(namespace).resolve(name);
            host = hosts.add();
            variables =
                    Hosts.variables(
                            kubernetes(
                                    "/usr/bin/python3 '%s' %s '%s'"
                                            .formatted(
                                                    Hosts.testFile("python/pod_variables.py"),
                                                    name,
                                                    root)));
            if (variables.containsKey("MLOG_LISTENERS")) {
                hosts.name(name + ".outside.test", host.connect(OUTSIDE, number + 1));
            }
        }

        void start(int firstAddress) throws Exception {
            String address = host.connect(PODS, firstAddress + number);
            hosts.name("%s.mlog-brokers.%s.svc.cluster.local".formatted(name, namespace), address);
            if (number == 0) {
                hosts.name("mlog.%s.svc".formatted(namespace), address);
            }
            broker = Optional.of(host.startImage(variables));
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
            return kubernetes(
                            "kubectl get pod %s -o 'jsonpath={.spec.containers[0].%s}'"
                                    .formatted(name, path))
                    .strip();
        }
    }
}
