# Argo's output parameters: what one step writes, the next one reads.
jobs:
  produce:
    exec: echo 'grüß dich' > "$SYNOD_RESULT"
  consume:
    needs: [produce]
    exec: cat "$SYNOD_RESULTS/produce"
