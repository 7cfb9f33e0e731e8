# Runs flatline and the official Toxiproxy image in two containers that share a network namespace. Everything listens on
# loopback, and nothing is published to the host.
services:
  toxiproxy:
    image: ghcr.io/shopify/toxiproxy:2.12.0
    environment:
      # more verbose levels log every heartbeat
      LOG_LEVEL: error
  flatline:
    build:
      context: ..
      dockerfile: docker/Dockerfile
    # the owner of the project directory
    user: ${FLATLINE_USER:-node}
    network_mode: "service:toxiproxy"
    depends_on:
      - toxiproxy
    environment:
      TOXIPROXY_URL: http://127.0.0.1:8474
    volumes:
      # your project, as an absolute path; by default, this repository
      - ${FLATLINE_PROJECT:-..}:/flatline
