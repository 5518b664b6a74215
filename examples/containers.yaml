# Commands in containers. Needs an agent with --containers: synod dev --containers podman
image: busybox # The steps inherit this image.
jobs:
  count:
    network: none
    script: |
      echo "{\"programs\": $(ls /bin | wc -l)}" > "$SYNOD_RESULT"
  report:
    when: count.programs > 0
    exec: cat "$SYNOD_RESULTS/count"
  tell:
    needs: [report]
    image: none # This step runs on the host.
    exec: echo done
