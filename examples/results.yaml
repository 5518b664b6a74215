# The last lines of output are stored with the job and outlive its logs. See `synod job show ID --output json`.
exec: 'for i in $(seq 1 2000); do echo "line $i"; done; echo "no disk left" >&2; exit 7'
labels: { example: last-lines }
---
# The response to an HTTP request is the job's result.
http: { url: 'http://your-server.example/answer', expectStatus: [201] }
labels: { example: result }
