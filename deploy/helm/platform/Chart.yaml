apiVersion: v2
name: platform
description: A Kafka-compatible cluster with a REST proxy, schema registry, dashboard, Kafka Connect and SQL.
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.28.0-0"
keywords: [kafka, streaming, schema-registry]
