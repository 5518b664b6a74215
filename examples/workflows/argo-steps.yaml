# Argo's steps: one, then two beside each other. Here a list with names.
jobs:
  - { name: first, exec: echo first }
  - { name: left, needs: [first], exec: echo left }
  - { name: right, needs: [first], exec: echo right }
