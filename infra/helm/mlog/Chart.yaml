apiVersion: v2
name: mlog
description: A message broker that is compatible with Apache Kafka
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
