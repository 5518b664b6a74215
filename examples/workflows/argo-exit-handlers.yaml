# Argo's exit handlers: steps that run always, on success and on failure. The workflow still fails.
jobs:
  work: { exec: exit 3 }
  tidy: { needs: [work], always: true, exec: echo "tidying after $SYNOD_PARENT_ID" }
  publish: { needs: [work], exec: echo published }
  alert: { needs: { work: failed }, exec: echo alerted }
