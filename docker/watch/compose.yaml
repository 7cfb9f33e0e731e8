# flatline watch in a container, built from a clone of the repository:
#
#   docker compose -f docker/watch/compose.yaml up -d
#   docker compose -f docker/watch/compose.yaml logs -f
#   docker compose -f docker/watch/compose.yaml exec watch flatline explain .flatline/watch
name: flatline-watch
services:
  watch:
    build:
      context: ../..
      dockerfile: docker/Dockerfile
    # name your system, its --settings unless you use the defaults, and the networks of your nodes
    command: >-
      watch --system akka --host 0.0.0.0 --peers 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
      --metrics 9464 --metrics-host 0.0.0.0
    # a fixed hostname lets a new container take over the directory of a killed one
    hostname: flatline-watch
    restart: unless-stopped
    ports:
      - 7700:7700/udp
      - 7700:7700/tcp
      - 127.0.0.1:9464:9464
    volumes:
      - recordings:/flatline/.flatline
      # files for --peers peers.txt and --settings application.conf
      # - ./peers.txt:/flatline/peers.txt:ro
      # - ./application.conf:/flatline/application.conf:ro
volumes:
  recordings:
