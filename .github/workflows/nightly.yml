name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release-tier:
    uses: ./.github/workflows/tests.yml
    with:
      release-tier: true
