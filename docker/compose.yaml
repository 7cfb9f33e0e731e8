# Runs flatline on a mounted project. Everything listens on the container's loopback interface.
name: flatline-run
services:
  flatline:
    build:
      context: ..
      dockerfile: docker/Dockerfile
    # the owner of the project directory
    user: ${FLATLINE_USER:-node}
    volumes:
      # your project, as an absolute path; by default, this repository
      - ${FLATLINE_PROJECT:-..}:/flatline
  # flatline does not need this service. It starts only if a command names it.
  toxiproxy:
    profiles: [toxiproxy]
    image: ghcr.io/shopify/toxiproxy:2.12.0
    command: -host=127.0.0.1
