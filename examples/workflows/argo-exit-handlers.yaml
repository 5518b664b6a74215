# Argo's exit handlers: steps for any end, for success and for failure. The workflow still fails.
jobs:
  work: { exec: exit 3 }
  tidy: { needs: { work: finished }, exec: echo "tidying after $SYNOD_PARENT_ID" }
  publish: { needs: [work], exec: echo published }
  alert: { needs: { work: failed }, exec: echo alerted }
