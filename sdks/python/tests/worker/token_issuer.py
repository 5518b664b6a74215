"""Signs identity tokens and publishes its key, as a Kubernetes cluster does."""

import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

SUBJECT = "system:serviceaccount:shop:mailer"

# Python's standard library has no asymmetric signatures.
_SIGN_WITH_NEW_KEY = """
const { generateKeyPairSync, randomUUID, sign } = require('node:crypto');
const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const kid = randomUUID();
const claims = { iss: process.argv[1], sub: process.argv[2], aud: 'synod', exp: Math.floor(Date.now() / 1000) + 3600 };
const parts = [{ alg: 'ES256', kid }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
const signature = sign('sha256', Buffer.from(parts.join('.')), { key: privateKey, dsaEncoding: 'ieee-p1363' });
const token = [...parts, signature.toString('base64url')].join('.');
console.log(JSON.stringify([{ ...publicKey.export({ format: 'jwk' }), kid }, token]));
"""


class TokenIssuer(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.rotate_key()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def rotate_key(self) -> None:
        """Replaces the key and the token, and no longer publishes the old key."""
        self.key, self.token = json.loads(
            subprocess.check_output(["node", "-e", _SIGN_WITH_NEW_KEY, self.url, SUBJECT])
        )

    def write_token(self, file: Path) -> Path:
        """Replaces the file in one step, as the kubelet does."""
        new = file.with_suffix(".new")
        new.write_text(f"{self.token}\n")
        return new.replace(file)


class _Handler(BaseHTTPRequestHandler):
    server: TokenIssuer

    def do_GET(self) -> None:
        url = self.server.url
        answer = {"keys": [self.server.key]} if self.path == "/keys" else {"issuer": url, "jwks_uri": f"{url}/keys"}
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())
