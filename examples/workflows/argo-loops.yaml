# Argo's loops: over a list in the file (withItems) and over a result (withParam), with a join.
jobs:
  test:
    forEach: [{ os: debian, tag: 12 }, { os: alpine, tag: 3 }]
    exec: echo "$SYNOD_ITEM"
  find:
    script: |
      echo '{"numbers": [2, 3, 4]}' > "$SYNOD_RESULT"
  square:
    forEach: find.numbers
    array: { maxRunning: 2 }
    exec: echo $((SYNOD_ITEM * SYNOD_ITEM)) > "$SYNOD_RESULT"
  join:
    needs: [square, test]
    exec: cat "$SYNOD_RESULTS/square"
