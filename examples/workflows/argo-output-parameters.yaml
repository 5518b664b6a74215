# Argo's output parameters: one step writes a result, and the next step reads it.
jobs:
  produce:
    exec: echo 'grüß dich' > "$SYNOD_RESULT"
  consume:
    needs: [produce]
    exec: cat "$SYNOD_RESULTS/produce"
