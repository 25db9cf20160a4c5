#!/bin/bash
# control-plane.sh DIR: runs etcd, a Kubernetes API server, the scheduler and some controllers on loopback, but no kubelet.
# Prints "ready" once DIR/kubeconfig works. Needs a network namespace of its own.
set -euo pipefail
mkdir -p "$1"
cd "$1"
export KUBECONFIG=$PWD/kubeconfig
export GOGC=400 # Less garbage collection saves CPU time.
openssl genrsa -out accounts.key 2048 2>/dev/null
echo 'token-of-the-test,admin,admin,system:masters' >tokens.csv
{
  kubectl config set-cluster test --server https://127.0.0.1:6443 --insecure-skip-tls-verify
  kubectl config set-credentials admin --token token-of-the-test
  kubectl config set-context test --cluster test --user admin
  kubectl config use-context test
} >/dev/null

etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
  --listen-peer-urls http://127.0.0.1:2380 >etcd.log 2>&1 &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --bind-address 127.0.0.1 \
  --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/24 \
  --token-auth-file tokens.csv --service-account-issuer https://127.0.0.1:6443 --service-account-key-file accounts.key \
  --service-account-signing-key-file accounts.key --authorization-mode RBAC \
  --disable-admission-plugins TaintNodesByCondition >api.log 2>&1 &
api=$!
until kubectl get --raw /readyz >/dev/null 2>&1; do
  kill -0 $api || { tail api.log >&2; exit 1; }
  sleep 1
done
kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
  --controllers statefulset,disruption,serviceaccount,persistentvolume-binder,pvc-protection,root-ca-cert-publisher \
  --root-ca-file certificates/apiserver.crt --kube-api-qps 200 >controllers.log 2>&1 &
kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0 >scheduler.log 2>&1 &

# Without the Prometheus Operator's schema, the API server accepts any fields in a ServiceMonitor.
kubectl apply -f - >/dev/null <<'END'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: servicemonitors.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {kind: ServiceMonitor, plural: servicemonitors}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
END
kubectl wait --for condition=Established crd/servicemonitors.monitoring.coreos.com >/dev/null
echo ready
wait
