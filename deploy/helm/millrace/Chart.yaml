apiVersion: v2
name: millrace
description: Millrace on your own Kafka and Postgres, whole or with a Deployment per module.
type: application
version: 0.6.0
appVersion: 0.6.0
# For `unhealthyPodEvictionPolicy`. The suffix admits versions such as 1.33.1-eks-1.
kubeVersion: '>=1.27.0-0'
