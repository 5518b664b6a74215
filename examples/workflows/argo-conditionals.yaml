# Argo's conditionals: a coin flip decides which step runs. The other step is skipped, which doesn't block `done`.
jobs:
  flip:
    exec: shuf -n 1 -e heads tails > "$SYNOD_RESULT"
  heads: { when: flip == heads, exec: echo it was heads }
  tails: { when: flip == tails, exec: echo it was tails }
  done: { needs: [heads, tails], exec: cat "$SYNOD_RESULTS/flip" }
