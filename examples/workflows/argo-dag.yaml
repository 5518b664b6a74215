# Argo's DAG: a diamond.
jobs:
  A: { exec: printf A > "$SYNOD_RESULT" }
  B: { needs: [A], exec: printf B > "$SYNOD_RESULT" }
  C: { needs: [A], exec: printf C > "$SYNOD_RESULT" }
  D: { needs: [B, C], exec: cat "$SYNOD_RESULTS"/* }
