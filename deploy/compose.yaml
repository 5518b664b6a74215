# Three coordinators and two agents on one machine, with TLS and tokens. docs/operating/install.md explains how to use it.
name: synod

x-process: &process
  security_opt: ['no-new-privileges:true']
  logging: { driver: local, options: { max-size: 20m, max-file: '5' } }
  depends_on:
    certificates: { condition: service_completed_successfully }

x-coordinator: &coordinator
  <<: *process
  build: { context: .., dockerfile: deploy/Dockerfile, target: coordinator }
  # A member that was removed from the cluster exits with status 0, and must stay stopped.
  restart: on-failure
  read_only: true
  cap_drop: [ALL]
  stop_grace_period: 20s
  healthcheck:
    test:
      - CMD
      - node
      - -e
      - |
        const read = (name) => fs.readFileSync('/tls/' + name);
        const tls = { cert: read(os.hostname() + '.pem'), key: read(os.hostname() + '.key'), ca: read('ca.pem') };
        https.get('https://127.0.0.1:7501/readyz', tls, ({ statusCode }) => process.exit(statusCode === 200 ? 0 : 1));
    interval: 5s
    # Loading millions of jobs takes minutes.
    start_period: 30m
  environment:
    SYNOD_LISTEN: 0.0.0.0:7401
    SYNOD_INITIAL_MEMBERS: c1=c1:7401,c2=c2:7401,c3=c3:7401
    SYNOD_TLS_CA: /tls/ca.pem

x-agent: &agent
  <<: *process
  build: { context: .., dockerfile: deploy/Dockerfile, target: worker-agent }
  restart: unless-stopped
  cap_drop: [ALL]
  # The agent needs these to run jobs as another user, to stop them, and to remove their files.
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID]
  stop_grace_period: 90s
  environment:
    SYNOD_COORDINATORS: c1:7401,c2:7401,c3:7401
    SYNOD_TLS_CA: /tls/ca.pem

services:
  # Creates the certificate authority once, and renews all certificates at each `up`.
  # Each process gets a volume that holds only its own key.
  certificates:
    build: &cli { context: .., dockerfile: deploy/Dockerfile, target: cli }
    user: root
    network_mode: none
    entrypoint:
      - sh
      - -ec
      - |
        [ -e /ca/ca.key ] || synod tls init --out /ca
        chown 1000:1000 /out/c? /out/admin
        for id in c1 c2 c3; do synod tls issue --ca /ca --role coordinator --name $$id --host $$id --out /out/$$id; done
        for id in w1 w2; do synod tls issue --ca /ca --role agent --name $$id --out /out/$$id; done
        synod tls issue --ca /ca --role client --name admin --out /out/admin
    volumes:
      - ca:/ca
      - c1-tls:/out/c1
      - c2-tls:/out/c2
      - c3-tls:/out/c3
      - w1-tls:/out/w1
      - w2-tls:/out/w2
      - admin-tls:/out/admin

  c1:
    <<: *coordinator
    hostname: c1
    command: --id c1 --advertise c1:7401 --tls-cert /tls/c1.pem --tls-key /tls/c1.key
    volumes: ['c1:/data', 'c1-tls:/tls:ro']

  c2:
    <<: *coordinator
    hostname: c2
    command: --id c2 --advertise c2:7401 --tls-cert /tls/c2.pem --tls-key /tls/c2.key
    volumes: ['c2:/data', 'c2-tls:/tls:ro']

  c3:
    <<: *coordinator
    hostname: c3
    command: --id c3 --advertise c3:7401 --tls-cert /tls/c3.pem --tls-key /tls/c3.key
    volumes: ['c3:/data', 'c3-tls:/tls:ro']

  w1:
    <<: *agent
    command: --id w1 --tls-cert /tls/w1.pem --tls-key /tls/w1.key
    volumes: ['w1:/data', 'w1-tls:/tls:ro']

  w2:
    <<: *agent
    command: --id w2 --tls-cert /tls/w2.pem --tls-key /tls/w2.key
    volumes: ['w2:/data', 'w2-tls:/tls:ro']

  # The command line, for `docker compose run`. It mounts c1's data directory, which `token bootstrap` needs.
  synod:
    build: *cli
    profiles: [tools]
    environment:
      SYNOD_ADDRESS: c1:7401,c2:7401,c3:7401
      SYNOD_TLS_CERT: /tls/admin.pem
      SYNOD_TLS_KEY: /tls/admin.key
      SYNOD_TLS_CA: /tls/ca.pem
      SYNOD_TOKEN:
    volumes: ['c1:/data', 'admin-tls:/tls:ro']

volumes:
  ca:
  admin-tls:
  c1:
  c1-tls:
  c2:
  c2-tls:
  c3:
  c3-tls:
  w1:
  w1-tls:
  w2:
  w2-tls:
