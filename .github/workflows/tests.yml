# Runs the tests on a machine that has what the tests need. The other workflows call this one.
name: Tests

on:
  workflow_call:
    inputs:
      release-tier:
        description: Whether to run the release tier instead of .ci/run
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # The oldest supported Consul, and a current one.
        consul: ['1.8.7', '2.0.4']
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.release-tier && 360 || 180 }}
    container:
      # The tests fetch Debian's packages, and need root for mounts, control groups and network namespaces.
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host --shm-size=1g
      # Container engines can't keep their layers on the overlay file system of this container.
      volumes:
        - /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, and create the branch that the protos are compared with
        run: |
          git config --system --add safe.directory '*'
          git show-ref --quiet refs/heads/main || git branch main origin/main
      - name: Install the programs that the tests don't fetch
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends \
            default-jre-headless iproute2 iptables openssl python3-pip python3-venv strace systemd
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Install Consul
        run: |
          curl --fail --silent --show-error --location --output /tmp/consul.zip \
            "https://releases.hashicorp.com/consul/$CONSUL_VERSION/consul_${CONSUL_VERSION}_linux_amd64.zip"
          python3 -m zipfile --extract /tmp/consul.zip /opt/consul
          chmod +x /opt/consul/consul
          echo CONSUL_BIN=/opt/consul/consul >> "$GITHUB_ENV"
        env:
          CONSUL_VERSION: ${{ matrix.consul }}
      - name: Install Maven for the generated clients
        if: inputs.release-tier
        run: apt-get install --yes --no-install-recommends maven
      - uses: actions/setup-java@v5
        if: inputs.release-tier
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-go@v6
        if: inputs.release-tier
        with:
          go-version: '1.27'
          cache: false
      - run: ${{ inputs.release-tier && 'npm run test:release' || '.ci/run' }}
