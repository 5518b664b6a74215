apiVersion: v2
name: synod
description: A highly available job scheduler with no database to run
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: '>=1.27.0-0'
