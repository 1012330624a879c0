# Three zones on one machine: to try a real cluster, and as a pattern for three machines. Signatures are on, nodes speak
# mTLS to each other, each has its own disk and its own seal. Clients reach them at 127.0.0.1:8443, :8453 and :8463.
#
# Once, in this folder. The keys must be of the user that the image runs as, 10001:
#
#   docker compose build
#   sudo install --directory --mode 0700 --owner 10001 --group 10001 secrets
#   docker compose run --rm seal-a
#   docker compose run --rm seal-b
#   docker compose run --rm seal-c
#   docker compose up --detach
#   docker compose exec zone-a lockstep operator init --account 111122223333
#   docker compose exec -T zone-a lockstep operator token | docker compose exec -T zone-b lockstep operator join
#   docker compose exec -T zone-a lockstep operator token | docker compose exec -T zone-c lockstep operator join
#   docker compose up --detach --wait
#
# `init` prints the root's access key, once. A token admits one node. A zone is `unhealthy` until it is born or has joined.

name: lockstep

x-node: &node
  image: lockstep
  init: false
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # A container does not start if the engine may not raise its hard limits this far, as in rootless mode. Lower them in that case.
  ulimits:
    core: 0
    memlock: 16777216
    nofile: 262144
  # Handing leadership over and answering what is under way.
  stop_grace_period: 90s
  command: [server, --config, /etc/lockstep/lockstep.toml]
  healthcheck:
    test: [CMD, /usr/local/bin/lockstep, status, --local, --ready, --node, /var/lib/lockstep]
    interval: 5s
    timeout: 3s
    retries: 3
    start_period: 60s

x-seal: &seal
  image: lockstep
  pull_policy: never
  profiles: [setup]
  network_mode: none
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  volumes: ["./secrets:/secrets"]

services:
  # One zone builds the image for all: builds of one name side by side fail when the second finds it there.
  zone-a:
    <<: *node
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    hostname: zone-a
    ports: ["127.0.0.1:8443:8443", "127.0.0.1:9464:9464"]
    secrets: [zone-a.seal]
    volumes:
      - ./compose/zone-a.toml:/etc/lockstep/lockstep.toml:ro
      - data-a:/var/lib/lockstep

  zone-b:
    <<: *node
    pull_policy: never
    hostname: zone-b
    ports: ["127.0.0.1:8453:8443", "127.0.0.1:9474:9464"]
    secrets: [zone-b.seal]
    volumes:
      - ./compose/zone-b.toml:/etc/lockstep/lockstep.toml:ro
      - data-b:/var/lib/lockstep

  zone-c:
    <<: *node
    pull_policy: never
    hostname: zone-c
    ports: ["127.0.0.1:8463:8443", "127.0.0.1:9484:9464"]
    secrets: [zone-c.seal]
    volumes:
      - ./compose/zone-c.toml:/etc/lockstep/lockstep.toml:ro
      - data-c:/var/lib/lockstep

  # Each makes the key of one zone's seal, once; an existing one is never replaced.
  seal-a:
    <<: *seal
    command: [operator, seal-key, /secrets/zone-a.seal]
  seal-b:
    <<: *seal
    command: [operator, seal-key, /secrets/zone-b.seal]
  seal-c:
    <<: *seal
    command: [operator, seal-key, /secrets/zone-c.seal]

volumes:
  data-a:
  data-b:
  data-c:

# A secret from a file keeps the file's owner and mode: 10001 and 0600, as `seal-…` makes them.
secrets:
  zone-a.seal:
    file: ./secrets/zone-a.seal
  zone-b.seal:
    file: ./secrets/zone-b.seal
  zone-c.seal:
    file: ./secrets/zone-c.seal
