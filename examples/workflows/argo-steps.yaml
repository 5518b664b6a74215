# Argo's steps: one step, then two in parallel. This file uses a list of named jobs.
jobs:
  - { name: first, exec: echo first }
  - { name: left, needs: [first], exec: echo left }
  - { name: right, needs: [first], exec: echo right }
