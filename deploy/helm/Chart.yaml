apiVersion: v2
name: lockstep
description: A key service with the APIs of AWS KMS, Parameter Store and Secrets Manager, replicated over the zones of a Region
type: application
version: 0.5.0
appVersion: "0.5.0"
kubeVersion: ">=1.27.0-0"
